CREATE SEQUENCE definition_changes START WITH 1 INCREMENT BY 1 NO CYCLE;
CREATE SEQUENCE journal_lines START WITH 1 INCREMENT BY 1 NO CYCLE;

CREATE TABLE activityexecutions (
    id text COLLATE "C" NOT NULL,
    instanceid text COLLATE "C" NOT NULL,
    parentid text COLLATE "C",
    activityid text COLLATE "C" NOT NULL,
    nodeid text COLLATE "C" NOT NULL,
    activitytype text COLLATE "C" NOT NULL,
    activitytypeversion integer NOT NULL,
    activityname text COLLATE "C",
    displayname text COLLATE "C" NOT NULL,
    status integer NOT NULL,
    hasbookmarks boolean NOT NULL,
    executioncount integer NOT NULL,
    startedat bigint NOT NULL,
    completedat bigint,
    inputs text COLLATE "C",
    outputs text COLLATE "C",
    payload text COLLATE "C",
    outcomes text COLLATE "C",
    exception text COLLATE "C",
    CONSTRAINT "PK_activityexecutions" PRIMARY KEY (id)
);

CREATE TABLE bookmarks (
    id text COLLATE "C" NOT NULL,
    instanceid text COLLATE "C" NOT NULL,
    payload text COLLATE "C",
    name text COLLATE "C" NOT NULL,
    hash text COLLATE "C" NOT NULL,
    activityid text COLLATE "C" NOT NULL,
    nodeid text COLLATE "C" NOT NULL,
    activityinstanceid text COLLATE "C" NOT NULL,
    createdat bigint NOT NULL,
    autoburn boolean NOT NULL,
    callbackmethodname text COLLATE "C",
    autocomplete boolean NOT NULL,
    dueat bigint,
    CONSTRAINT "PK_bookmarks" PRIMARY KEY (id)
);

CREATE TABLE definitions (
    id text COLLATE "C" NOT NULL,
    isindexed boolean NOT NULL,
    json text COLLATE "C" NOT NULL,
    definitionid text COLLATE "C" NOT NULL,
    name text COLLATE "C",
    description text COLLATE "C",
    version integer NOT NULL,
    islatest boolean NOT NULL,
    ispublished boolean NOT NULL,
    createdat bigint NOT NULL,
    CONSTRAINT "PK_definitions" PRIMARY KEY (id)
);

CREATE TABLE incidents (
    id text COLLATE "C" NOT NULL,
    instanceid text COLLATE "C" NOT NULL,
    rootinstanceid text COLLATE "C" NOT NULL,
    activityinstanceid text COLLATE "C" NOT NULL,
    activityid text COLLATE "C" NOT NULL,
    nodeid text COLLATE "C" NOT NULL,
    activitytype text COLLATE "C" NOT NULL,
    displayname text COLLATE "C" NOT NULL,
    message text COLLATE "C" NOT NULL,
    exceptiontype text COLLATE "C" NOT NULL,
    stacktrace text COLLATE "C",
    timestamp bigint NOT NULL,
    resolvedat bigint,
    resolution text COLLATE "C",
    CONSTRAINT "PK_incidents" PRIMARY KEY (id)
);

CREATE TABLE instanceparts (
    instanceid text COLLATE "C" NOT NULL,
    key text COLLATE "C" NOT NULL,
    json text COLLATE "C" NOT NULL,
    CONSTRAINT "PK_instanceparts" PRIMARY KEY (instanceid, key)
);

CREATE TABLE instances (
    id text COLLATE "C" NOT NULL,
    isrunnable boolean NOT NULL,
    childindex integer NOT NULL,
    idempotencykey text COLLATE "C",
    triggeractivityid text COLLATE "C",
    logsequence bigint NOT NULL,
    worksequence bigint NOT NULL,
    revision bigint NOT NULL,
    leaseowner text COLLATE "C",
    leaseuntil bigint,
    fencing bigint NOT NULL,
    interruptions integer NOT NULL,
    definitionid text COLLATE "C" NOT NULL,
    definitionversionid text COLLATE "C" NOT NULL,
    version integer NOT NULL,
    status integer NOT NULL,
    substatus integer NOT NULL,
    ispaused boolean NOT NULL,
    correlationid text COLLATE "C",
    name text COLLATE "C",
    parentinstanceid text COLLATE "C",
    parentactivityinstanceid text COLLATE "C",
    rootinstanceid text COLLATE "C" NOT NULL,
    incidentcount integer NOT NULL,
    createdat bigint NOT NULL,
    updatedat bigint NOT NULL,
    finishedat bigint,
    CONSTRAINT "PK_instances" PRIMARY KEY (id)
);

CREATE TABLE journal (
    instanceid text COLLATE "C" NOT NULL,
    sequence bigint NOT NULL,
    id text COLLATE "C",
    timestamp bigint NOT NULL,
    eventname text COLLATE "C" NOT NULL,
    message text COLLATE "C",
    source text COLLATE "C",
    activityinstanceid text COLLATE "C" NOT NULL,
    parentactivityinstanceid text COLLATE "C",
    activityid text COLLATE "C" NOT NULL,
    activitytype text COLLATE "C" NOT NULL,
    activitytypeversion integer NOT NULL,
    activityname text COLLATE "C",
    nodeid text COLLATE "C" NOT NULL,
    payload text COLLATE "C",
    position bigint NOT NULL DEFAULT ((pg_current_xact_id()::text::bigint << 22) | (nextval('journal_lines') & 4194303)),
    CONSTRAINT "PK_journal" PRIMARY KEY (instanceid, sequence)
);

CREATE TABLE triggers (
    id text COLLATE "C" NOT NULL,
    definitionid text COLLATE "C" NOT NULL,
    definitionversionid text COLLATE "C" NOT NULL,
    version integer NOT NULL,
    activityid text COLLATE "C" NOT NULL,
    name text COLLATE "C" NOT NULL,
    hash text COLLATE "C" NOT NULL,
    payload text COLLATE "C",
    activation integer NOT NULL,
    dueat bigint,
    CONSTRAINT "PK_triggers" PRIMARY KEY (id)
);

CREATE TABLE workitems (
    id text COLLATE "C" NOT NULL,
    instanceid text COLLATE "C" NOT NULL,
    kind integer NOT NULL,
    targetid text COLLATE "C",
    payload text COLLATE "C",
    createdat bigint NOT NULL,
    CONSTRAINT "PK_workitems" PRIMARY KEY (id)
);

CREATE INDEX ix_activityexecutions_instanceid ON activityexecutions (instanceid);
CREATE INDEX ix_bookmarks_dueat ON bookmarks (dueat) WHERE dueat is not null;
CREATE INDEX ix_bookmarks_hash_name ON bookmarks (hash, name);
CREATE INDEX ix_bookmarks_httpendpoint ON bookmarks (name) WHERE name = 'Elsa.HttpEndpoint';
CREATE INDEX ix_bookmarks_instanceid ON bookmarks (instanceid);
CREATE UNIQUE INDEX ix_definitions_definitionid_version ON definitions (definitionid, version);
CREATE INDEX ix_incidents_instanceid ON incidents (instanceid);
CREATE INDEX ix_incidents_rootinstanceid ON incidents (rootinstanceid) WHERE resolvedat is null;
CREATE INDEX ix_instances_correlationid ON instances (correlationid) WHERE correlationid is not null;
CREATE INDEX ix_instances_definitionid ON instances (definitionid);
CREATE UNIQUE INDEX ix_instances_idempotencykey ON instances (idempotencykey) WHERE idempotencykey is not null;
CREATE INDEX ix_instances_list ON instances (createdat, id, status, definitionid);
CREATE INDEX ix_instances_parentactivityinstanceid ON instances (parentactivityinstanceid) WHERE parentactivityinstanceid is not null;
CREATE INDEX ix_instances_parentinstanceid ON instances (parentinstanceid) WHERE parentinstanceid is not null;
CREATE INDEX ix_instances_rootinstanceid ON instances (rootinstanceid);
CREATE INDEX ix_instances_running ON instances (definitionid, correlationid) WHERE status = 0;
CREATE INDEX ix_journal_position ON journal (position);
CREATE INDEX ix_triggers_definitionid ON triggers (definitionid);
CREATE INDEX ix_triggers_dueat ON triggers (dueat) WHERE dueat is not null;
CREATE INDEX ix_triggers_hash_name ON triggers (hash, name);
CREATE INDEX ix_workitems_instanceid ON workitems (instanceid);

CREATE FUNCTION json_number(document text, path text) RETURNS integer IMMUTABLE STRICT LANGUAGE sql AS $$
  SELECT CASE jsonb_path_query_first(document::jsonb, path::jsonpath) #>> '{}' WHEN 'true' THEN 1 WHEN 'false' THEN 0 END
$$;
