// Refreshes the cluster page. The replaced element holds nothing focusable, so the keyboard focus never moves.

const INTERVAL_MS = 2000;
const TIMEOUT_MS = 15000;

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
    const response = await fetch("cluster", { signal: AbortSignal.timeout(TIMEOUT_MS) });
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    element("live").replaceWith(element("live", page));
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
