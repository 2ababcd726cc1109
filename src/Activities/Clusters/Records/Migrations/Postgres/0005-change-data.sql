ALTER TABLE changes ADD COLUMN data text COLLATE "C";
