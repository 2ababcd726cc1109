-- No table changes. Earlier releases must refuse this database, because they know neither settings version 9 nor the IDs of losses.
SELECT 1;
