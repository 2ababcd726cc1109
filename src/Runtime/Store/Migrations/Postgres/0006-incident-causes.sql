ALTER TABLE incidents ADD COLUMN cause text COLLATE "C";
ALTER TABLE incidents ADD COLUMN subject text COLLATE "C";
