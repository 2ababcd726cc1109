DROP VIEW "DisruptionLocks";

-- The migration's code fills the empty values.
ALTER TABLE "Changes" RENAME COLUMN "Data" TO "OptionalData";
ALTER TABLE "Changes" ADD COLUMN "Data" TEXT NOT NULL DEFAULT '';
UPDATE "Changes" SET "Data" = "OptionalData" WHERE "OptionalData" IS NOT NULL;
ALTER TABLE "Changes" DROP COLUMN "OptionalData";
