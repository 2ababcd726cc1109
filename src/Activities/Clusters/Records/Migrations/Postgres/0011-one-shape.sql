DROP VIEW disruptionlocks;

CREATE TABLE revisions (
    cluster text COLLATE "C" NOT NULL,
    number integer NOT NULL,
    json text COLLATE "C" NOT NULL,
    CONSTRAINT "PK_revisions" PRIMARY KEY (cluster, number)
);

-- The migration's code fills the empty values.
UPDATE changes SET data = '' WHERE data IS NULL;
ALTER TABLE changes ALTER COLUMN data SET NOT NULL;
