-- Migrates version 0. Other programs read the views `alerts` and `status`.

DROP VIEW alerts;
ALTER TABLE status RENAME TO stored_status;
ALTER TABLE stored_status ADD COLUMN copy_id TEXT NOT NULL DEFAULT '';
ALTER TABLE stored_status ADD COLUMN max_age_seconds INTEGER NOT NULL DEFAULT 900;

-- When SQLite moves rows between pages, it leaves parts of them behind, even with secure_delete. One page of padding
-- puts the personal data into overflow pages, which never move and are zeroed when their row is deleted.
ALTER TABLE stored_alerts RENAME TO unpadded;
CREATE TABLE stored_alerts (
    id       TEXT PRIMARY KEY NOT NULL,
    version  INTEGER NOT NULL,
    state    TEXT NOT NULL,
    category TEXT NOT NULL,
    padding  BLOB NOT NULL,
    subject  TEXT NOT NULL,
    record   TEXT NOT NULL                     -- alertstore.v1.AlertRecord as JSON
) STRICT;
INSERT INTO stored_alerts
    SELECT id, version, state, category, zeroblob(page_size), subject, record FROM pragma_page_size, unpadded;
DROP TABLE unpadded;

-- The reader's clock decides, so the state changes even if `alertctl copy` no longer runs.
CREATE VIEW status AS
    SELECT only_row, agreement, cluster,
        CASE
            WHEN state <> 'current' OR (julianday('now') - julianday(as_of)) * 86400 <= max_age_seconds THEN state
            ELSE 'stale'
        END AS state,
        cursor, as_of, purged_alerts, purged_hash
    FROM stored_status;

CREATE VIEW alerts AS
    SELECT id, version, state, category, subject, record FROM stored_alerts
    WHERE (SELECT state FROM stored_status) IN ('current', 'resyncing');

PRAGMA user_version = 1;
