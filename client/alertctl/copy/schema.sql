-- Version 0 of the database of `alertctl copy`, as release 0.2.0 wrote it. version-1.sql completes it.

CREATE TABLE status (
    only_row      INTEGER PRIMARY KEY CHECK (only_row = 1),
    agreement     TEXT NOT NULL,               -- empty for a caller in the United Kingdom
    cluster       TEXT NOT NULL DEFAULT '',    -- empty until the first export
    state         TEXT NOT NULL DEFAULT 'empty',
    cursor        BLOB NOT NULL DEFAULT x'',   -- empty = the next step is an export
    as_of         TEXT,                        -- the copy holds every change acknowledged before this time
    purged_alerts INTEGER NOT NULL DEFAULT 0,
    purged_hash   TEXT NOT NULL DEFAULT ''
) STRICT;

CREATE TABLE stored_alerts (
    id       TEXT PRIMARY KEY NOT NULL,
    version  INTEGER NOT NULL,
    state    TEXT NOT NULL,
    category TEXT NOT NULL,
    subject  TEXT NOT NULL,
    record   TEXT NOT NULL                     -- alertstore.v1.AlertRecord as JSON
) STRICT;

CREATE VIEW alerts AS
    SELECT * FROM stored_alerts WHERE (SELECT state FROM status) IN ('current', 'resyncing');
