CREATE TABLE "PausedSchedules" (
    "DefinitionId" TEXT NOT NULL,
    "ActivityId" TEXT NOT NULL,
    "PausedAt" INTEGER NOT NULL,
    CONSTRAINT "PK_PausedSchedules" PRIMARY KEY ("DefinitionId", "ActivityId")
);
