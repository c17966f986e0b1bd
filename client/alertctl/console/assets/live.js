// Refreshes the element "live", and keeps the keyboard focus on the element with the same id.

const INTERVAL_MS = 2000;
const TIMEOUT_MS = 15000;
// Deadlines pass without a change, so a page with a cursor is also loaded in full this often.
const RELOAD_MS = 60000;

let loadedAt = Date.now();

/**
 * @param {string} id
 * @param {Document} page
 * @returns {HTMLElement}
 */
function element(id, page = document) {
  const found = page.getElementById(id);
  if (!found) throw new Error(`the page has no element "${id}"`);
  return found;
}

/** @returns {Promise<boolean>} false if the console did not respond with the page */
async function refresh() {
  try {
    const { path = "", fields } = element("live").dataset;
    const form = new URLSearchParams(fields);
    if (Date.now() - loadedAt >= RELOAD_MS) form.delete("cursor");
    const body = form.size > 0 ? form : null;
    const response = await fetch(path, {
      method: body ? "POST" : "GET",
      body,
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    const fresh = element("live", page);
    if (fresh.hasChildNodes()) {
      const focused = element("live").querySelector(":focus");
      element("live").replaceWith(fresh);
      if (focused) document.getElementById(focused.id)?.focus();
      loadedAt = Date.now();
    } else {
      element("live").dataset.fields = fresh.dataset.fields ?? "";
    }
    return true;
  } catch {
    return false;
  }
}

for (;;) {
  await new Promise((resolve) => setTimeout(resolve, INTERVAL_MS));
  if (element("pause").matches(":checked")) continue;
  const isOnline = await refresh();
  element("offline").hidden = isOnline;
  // Screen readers hear the headline only when it changes.
  const headline = element(isOnline ? "live" : "offline").querySelector("h2")?.textContent ?? "";
  if (element("announcement").textContent !== headline) element("announcement").textContent = headline;
}
