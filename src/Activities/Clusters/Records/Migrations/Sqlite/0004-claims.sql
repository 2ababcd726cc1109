CREATE TABLE "Claims" (
    "Cluster" TEXT NOT NULL,
    "Kind" TEXT NOT NULL,
    "Subject" TEXT NOT NULL,
    "Json" TEXT NOT NULL,
    CONSTRAINT "PK_Claims" PRIMARY KEY ("Cluster", "Kind", "Subject")
);

-- The documents are called clusters/CLUSTER/drains/KIND/SUBJECT. That of the drained nodes has no subject.
WITH below AS (SELECT substr("Name", 10) AS path, "Json" FROM "Documents" WHERE "Name" LIKE 'clusters/%/drains/%'),
parts AS (SELECT substr(path, 1, instr(path, '/') - 1) AS cluster, substr(path, instr(path, '/') + 1) AS rest, "Json" FROM below),
moved AS (SELECT cluster, substr(rest, 8) AS claim, "Json" FROM parts WHERE rest LIKE 'drains/%')
INSERT INTO "Claims" ("Cluster", "Kind", "Subject", "Json")
SELECT cluster, substr(claim, 1, instr(claim || '/', '/') - 1), substr(claim, instr(claim || '/', '/') + 1), "Json" FROM moved;

DELETE FROM "Documents"
WHERE "Name" IN (SELECT rtrim('clusters/' || "Cluster" || '/drains/' || "Kind" || '/' || "Subject", '/') FROM "Claims");
