CREATE TABLE "ActivityExecutions" (
    "Id" TEXT NOT NULL CONSTRAINT "PK_ActivityExecutions" PRIMARY KEY,
    "InstanceId" TEXT NOT NULL,
    "ParentId" TEXT NULL,
    "ActivityId" TEXT NOT NULL,
    "NodeId" TEXT NOT NULL,
    "ActivityType" TEXT NOT NULL,
    "ActivityTypeVersion" INTEGER NOT NULL,
    "ActivityName" TEXT NULL,
    "DisplayName" TEXT NOT NULL,
    "Status" INTEGER NOT NULL,
    "HasBookmarks" INTEGER NOT NULL,
    "ExecutionCount" INTEGER NOT NULL,
    "StartedAt" INTEGER NOT NULL,
    "CompletedAt" INTEGER NULL,
    "Inputs" TEXT NULL,
    "Outputs" TEXT NULL,
    "Payload" TEXT NULL,
    "Outcomes" TEXT NULL,
    "Exception" TEXT NULL
);

CREATE TABLE "Bookmarks" (
    "Id" TEXT NOT NULL CONSTRAINT "PK_Bookmarks" PRIMARY KEY,
    "InstanceId" TEXT NOT NULL,
    "Payload" TEXT NULL,
    "Name" TEXT NOT NULL,
    "Hash" TEXT NOT NULL,
    "ActivityId" TEXT NOT NULL,
    "NodeId" TEXT NOT NULL,
    "ActivityInstanceId" TEXT NOT NULL,
    "CreatedAt" INTEGER NOT NULL,
    "AutoBurn" INTEGER NOT NULL,
    "CallbackMethodName" TEXT NULL,
    "AutoComplete" INTEGER NOT NULL,
    "DueAt" INTEGER NULL
);

CREATE TABLE "Definitions" (
    "Id" TEXT NOT NULL CONSTRAINT "PK_Definitions" PRIMARY KEY,
    "IsIndexed" INTEGER NOT NULL,
    "Json" TEXT NOT NULL,
    "DefinitionId" TEXT NOT NULL,
    "Name" TEXT NULL,
    "Description" TEXT NULL,
    "Version" INTEGER NOT NULL,
    "IsLatest" INTEGER NOT NULL,
    "IsPublished" INTEGER NOT NULL,
    "CreatedAt" INTEGER NOT NULL
);

CREATE TABLE "Incidents" (
    "Id" TEXT NOT NULL CONSTRAINT "PK_Incidents" PRIMARY KEY,
    "InstanceId" TEXT NOT NULL,
    "RootInstanceId" TEXT NOT NULL,
    "ActivityInstanceId" TEXT NOT NULL,
    "ActivityId" TEXT NOT NULL,
    "NodeId" TEXT NOT NULL,
    "ActivityType" TEXT NOT NULL,
    "DisplayName" TEXT NOT NULL,
    "Message" TEXT NOT NULL,
    "ExceptionType" TEXT NOT NULL,
    "StackTrace" TEXT NULL,
    "Timestamp" INTEGER NOT NULL,
    "ResolvedAt" INTEGER NULL,
    "Resolution" TEXT NULL
);

CREATE TABLE "InstanceParts" (
    "InstanceId" TEXT NOT NULL,
    "Key" TEXT NOT NULL,
    "Json" TEXT NOT NULL,
    CONSTRAINT "PK_InstanceParts" PRIMARY KEY ("InstanceId", "Key")
);

CREATE TABLE "Instances" (
    "Id" TEXT NOT NULL CONSTRAINT "PK_Instances" PRIMARY KEY,
    "IsRunnable" INTEGER NOT NULL,
    "ChildIndex" INTEGER NOT NULL,
    "IdempotencyKey" TEXT NULL,
    "TriggerActivityId" TEXT NULL,
    "LogSequence" INTEGER NOT NULL,
    "WorkSequence" INTEGER NOT NULL,
    "Revision" INTEGER NOT NULL,
    "LeaseOwner" TEXT NULL,
    "LeaseUntil" INTEGER NULL,
    "Fencing" INTEGER NOT NULL,
    "Interruptions" INTEGER NOT NULL,
    "DefinitionId" TEXT NOT NULL,
    "DefinitionVersionId" TEXT NOT NULL,
    "Version" INTEGER NOT NULL,
    "Status" INTEGER NOT NULL,
    "SubStatus" INTEGER NOT NULL,
    "IsPaused" INTEGER NOT NULL,
    "CorrelationId" TEXT NULL,
    "Name" TEXT NULL,
    "ParentInstanceId" TEXT NULL,
    "ParentActivityInstanceId" TEXT NULL,
    "RootInstanceId" TEXT NOT NULL,
    "IncidentCount" INTEGER NOT NULL,
    "CreatedAt" INTEGER NOT NULL,
    "UpdatedAt" INTEGER NOT NULL,
    "FinishedAt" INTEGER NULL
);

CREATE TABLE "Journal" (
    "InstanceId" TEXT NOT NULL,
    "Sequence" INTEGER NOT NULL,
    "Id" TEXT NULL,
    "Timestamp" INTEGER NOT NULL,
    "EventName" TEXT NOT NULL,
    "Message" TEXT NULL,
    "Source" TEXT NULL,
    "ActivityInstanceId" TEXT NOT NULL,
    "ParentActivityInstanceId" TEXT NULL,
    "ActivityId" TEXT NOT NULL,
    "ActivityType" TEXT NOT NULL,
    "ActivityTypeVersion" INTEGER NOT NULL,
    "ActivityName" TEXT NULL,
    "NodeId" TEXT NOT NULL,
    "Payload" TEXT NULL,
    CONSTRAINT "PK_Journal" PRIMARY KEY ("InstanceId", "Sequence")
);

CREATE TABLE "Triggers" (
    "Id" TEXT NOT NULL CONSTRAINT "PK_Triggers" PRIMARY KEY,
    "DefinitionId" TEXT NOT NULL,
    "DefinitionVersionId" TEXT NOT NULL,
    "Version" INTEGER NOT NULL,
    "ActivityId" TEXT NOT NULL,
    "Name" TEXT NOT NULL,
    "Hash" TEXT NOT NULL,
    "Payload" TEXT NULL,
    "Activation" INTEGER NOT NULL,
    "DueAt" INTEGER NULL
);

CREATE TABLE "WorkItems" (
    "Id" TEXT NOT NULL CONSTRAINT "PK_WorkItems" PRIMARY KEY,
    "InstanceId" TEXT NOT NULL,
    "Kind" INTEGER NOT NULL,
    "TargetId" TEXT NULL,
    "Payload" TEXT NULL,
    "CreatedAt" INTEGER NOT NULL
);

CREATE INDEX "IX_ActivityExecutions_InstanceId" ON "ActivityExecutions" ("InstanceId");
CREATE INDEX "IX_Bookmarks_DueAt" ON "Bookmarks" ("DueAt") WHERE "DueAt" IS NOT NULL;
CREATE INDEX "IX_Bookmarks_Hash_Name" ON "Bookmarks" ("Hash", "Name");
CREATE INDEX "IX_Bookmarks_HttpEndpoint" ON "Bookmarks" ("Name") WHERE "Name" = 'Elsa.HttpEndpoint';
CREATE INDEX "IX_Bookmarks_InstanceId" ON "Bookmarks" ("InstanceId");
CREATE UNIQUE INDEX "IX_Definitions_DefinitionId_Version" ON "Definitions" ("DefinitionId", "Version");
CREATE INDEX "IX_Incidents_InstanceId" ON "Incidents" ("InstanceId");
CREATE INDEX "IX_Incidents_RootInstanceId" ON "Incidents" ("RootInstanceId") WHERE "ResolvedAt" IS NULL;
CREATE INDEX "IX_Instances_CorrelationId" ON "Instances" ("CorrelationId") WHERE "CorrelationId" IS NOT NULL;
CREATE INDEX "IX_Instances_DefinitionId" ON "Instances" ("DefinitionId");
CREATE UNIQUE INDEX "IX_Instances_IdempotencyKey" ON "Instances" ("IdempotencyKey") WHERE "IdempotencyKey" IS NOT NULL;
CREATE INDEX "IX_Instances_List" ON "Instances" ("CreatedAt", "Id", "Status", "DefinitionId");
CREATE INDEX "IX_Instances_ParentActivityInstanceId" ON "Instances" ("ParentActivityInstanceId") WHERE "ParentActivityInstanceId" IS NOT NULL;
CREATE INDEX "IX_Instances_ParentInstanceId" ON "Instances" ("ParentInstanceId") WHERE "ParentInstanceId" IS NOT NULL;
CREATE INDEX "IX_Instances_RootInstanceId" ON "Instances" ("RootInstanceId");
CREATE INDEX "IX_Instances_Running" ON "Instances" ("DefinitionId", "CorrelationId") WHERE "Status" = 0;
CREATE INDEX "IX_Triggers_DefinitionId" ON "Triggers" ("DefinitionId");
CREATE INDEX "IX_Triggers_DueAt" ON "Triggers" ("DueAt") WHERE "DueAt" IS NOT NULL;
CREATE INDEX "IX_Triggers_Hash_Name" ON "Triggers" ("Hash", "Name");
CREATE INDEX "IX_WorkItems_InstanceId" ON "WorkItems" ("InstanceId");
