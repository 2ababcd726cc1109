CREATE TABLE pausedschedules (
    definitionid text COLLATE "C" NOT NULL,
    activityid text COLLATE "C" NOT NULL,
    pausedat bigint NOT NULL,
    CONSTRAINT "PK_pausedschedules" PRIMARY KEY (definitionid, activityid)
);
