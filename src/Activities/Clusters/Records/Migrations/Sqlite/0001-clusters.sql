CREATE TABLE "ArtifactPins" (
    "Cluster" TEXT NOT NULL,
    "Url" TEXT NOT NULL,
    "Checksum" TEXT NOT NULL,
    CONSTRAINT "PK_ArtifactPins" PRIMARY KEY ("Cluster", "Url")
);

CREATE TABLE "Audit" (
    "Id" INTEGER NOT NULL CONSTRAINT "PK_Audit" PRIMARY KEY,
    "Cluster" TEXT NULL,
    "Json" TEXT NOT NULL,
    "Intent" INTEGER NULL,
    "Hash" TEXT NOT NULL
);

CREATE TABLE "Backups" (
    "Cluster" TEXT NOT NULL,
    "Id" TEXT NOT NULL,
    "Run" TEXT NOT NULL,
    "TakenAt" INTEGER NOT NULL,
    "Version" TEXT NOT NULL,
    "IsBeforeRestore" INTEGER NOT NULL,
    "Snapshots" TEXT NULL,
    CONSTRAINT "PK_Backups" PRIMARY KEY ("Cluster", "Id")
);

CREATE TABLE "Changes" (
    "Id" INTEGER NOT NULL CONSTRAINT "PK_Changes" PRIMARY KEY AUTOINCREMENT,
    "Run" TEXT NOT NULL,
    "Cluster" TEXT NOT NULL,
    "Kind" TEXT NOT NULL,
    "What" TEXT NOT NULL,
    "At" INTEGER NOT NULL,
    "IsMade" INTEGER NOT NULL
);

CREATE TABLE "Clusters" (
    "Name" TEXT NOT NULL CONSTRAINT "PK_Clusters" PRIMARY KEY,
    "SpecYaml" TEXT NOT NULL,
    "Version" TEXT NOT NULL,
    "CreatedAt" INTEGER NOT NULL
);

CREATE TABLE "DisruptionLocks" (
    "Cluster" TEXT NOT NULL CONSTRAINT "PK_DisruptionLocks" PRIMARY KEY,
    "Owner" TEXT NULL,
    "Purpose" TEXT NULL,
    "Fence" INTEGER NOT NULL,
    "ExpiresAt" INTEGER NULL
);

CREATE TABLE "Documents" (
    "Name" TEXT NOT NULL CONSTRAINT "PK_Documents" PRIMARY KEY,
    "Json" TEXT NOT NULL
);

CREATE TABLE "Ledger" (
    "Id" INTEGER NOT NULL CONSTRAINT "PK_Ledger" PRIMARY KEY AUTOINCREMENT,
    "Cluster" TEXT NOT NULL,
    "Kind" TEXT NOT NULL,
    "Name" TEXT NOT NULL,
    "ResourceId" TEXT NULL,
    "Address" TEXT NULL,
    "PrivateAddress" TEXT NULL,
    "Run" TEXT NOT NULL,
    "Step" TEXT NOT NULL,
    "PlannedAt" INTEGER NOT NULL,
    "MadeAt" INTEGER NULL
);

CREATE TABLE "Nodes" (
    "Cluster" TEXT NOT NULL,
    "Name" TEXT NOT NULL,
    "HostKey" TEXT NULL,
    "Version" TEXT NULL,
    "ConfiguredAt" INTEGER NULL,
    "FirstMasters" TEXT NULL,
    "MachineId" TEXT NULL,
    "RebootRun" TEXT NULL,
    "RebootBegan" INTEGER NULL,
    "RebootMinutes" REAL NULL,
    "EtcdJoins" TEXT NULL,
    CONSTRAINT "PK_Nodes" PRIMARY KEY ("Cluster", "Name")
);

CREATE TABLE "Secrets" (
    "Name" TEXT NOT NULL CONSTRAINT "PK_Secrets" PRIMARY KEY,
    "Content" BLOB NOT NULL
);

CREATE INDEX "IX_Audit_Cluster" ON "Audit" ("Cluster");
CREATE INDEX "IX_Audit_Intent" ON "Audit" ("Intent");
CREATE INDEX "IX_Changes_Run_IsMade" ON "Changes" ("Run", "IsMade");
CREATE UNIQUE INDEX "IX_Ledger_Cluster_Kind_Name" ON "Ledger" ("Cluster", "Kind", "Name");
