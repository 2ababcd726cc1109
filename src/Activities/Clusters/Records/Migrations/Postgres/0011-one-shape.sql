DROP VIEW disruptionlocks;

-- The migration's code fills the empty values.
UPDATE changes SET data = '' WHERE data IS NULL;
ALTER TABLE changes ALTER COLUMN data SET NOT NULL;
