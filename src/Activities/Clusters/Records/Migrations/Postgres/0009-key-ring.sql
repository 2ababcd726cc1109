-- No table changes. Earlier releases must refuse this database, because they would ignore which key of the key ring is in use.
SELECT 1;
