INSERT INTO "Claims" ("Cluster", "Kind", "Subject", "Json")
SELECT "Cluster", 'lock', '', json_object('Owner', "Owner", 'Purpose', "Purpose", 'Fence', "Fence", 'ExpiresAt', "ExpiresAt")
FROM "DisruptionLocks";

DROP TABLE "DisruptionLocks";

-- Only for programs that use the public ClusterDatabase.DisruptionLocks.
CREATE VIEW "DisruptionLocks" AS
SELECT "Cluster",
    json_extract("Json", '$.Owner') AS "Owner",
    json_extract("Json", '$.Purpose') AS "Purpose",
    json_extract("Json", '$.Fence') AS "Fence",
    json_extract("Json", '$.ExpiresAt') AS "ExpiresAt"
FROM "Claims" WHERE "Kind" = 'lock';

CREATE TRIGGER "InsertLock" INSTEAD OF INSERT ON "DisruptionLocks" BEGIN
    INSERT INTO "Claims" ("Cluster", "Kind", "Subject", "Json") VALUES (new."Cluster", 'lock', '',
        json_object('Owner', new."Owner", 'Purpose', new."Purpose", 'Fence', new."Fence", 'ExpiresAt', new."ExpiresAt"));
END;

CREATE TRIGGER "UpdateLock" INSTEAD OF UPDATE ON "DisruptionLocks" BEGIN
    UPDATE "Claims"
    SET "Json" = json_object('Owner', new."Owner", 'Purpose', new."Purpose", 'Fence', new."Fence", 'ExpiresAt', new."ExpiresAt")
    WHERE "Cluster" = old."Cluster" AND "Kind" = 'lock';
END;

CREATE TRIGGER "DeleteLock" INSTEAD OF DELETE ON "DisruptionLocks" BEGIN
    DELETE FROM "Claims" WHERE "Cluster" = old."Cluster" AND "Kind" = 'lock';
END;
