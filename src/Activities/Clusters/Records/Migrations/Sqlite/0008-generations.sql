-- No table changes. Earlier releases must refuse this database, because they would ignore its generations.
SELECT 1;
