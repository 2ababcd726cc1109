ALTER TABLE clusters ADD COLUMN resolved text COLLATE "C";
