DROP VIEW "DisruptionLocks";

CREATE TABLE "Revisions" (
    "Cluster" TEXT NOT NULL,
    "Number" INTEGER NOT NULL,
    "Json" TEXT NOT NULL,
    CONSTRAINT "PK_Revisions" PRIMARY KEY ("Cluster", "Number")
);

-- The migration's code fills the empty values.
ALTER TABLE "Changes" RENAME COLUMN "Data" TO "OptionalData";
ALTER TABLE "Changes" ADD COLUMN "Data" TEXT NOT NULL DEFAULT '';
UPDATE "Changes" SET "Data" = "OptionalData" WHERE "OptionalData" IS NOT NULL;
ALTER TABLE "Changes" DROP COLUMN "OptionalData";
