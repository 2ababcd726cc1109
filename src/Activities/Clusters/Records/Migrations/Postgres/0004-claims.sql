CREATE TABLE claims (
    cluster text COLLATE "C" NOT NULL,
    kind text COLLATE "C" NOT NULL,
    subject text COLLATE "C" NOT NULL,
    json text COLLATE "C" NOT NULL,
    CONSTRAINT "PK_claims" PRIMARY KEY (cluster, kind, subject)
);

-- The documents are called clusters/CLUSTER/drains/KIND/SUBJECT. That of the drained nodes has no subject.
WITH moved AS (DELETE FROM documents WHERE name ~ '^clusters/[^/]+/drains/' RETURNING string_to_array(name, '/') AS parts, documents.json)
INSERT INTO claims (cluster, kind, subject, json)
SELECT parts[2], parts[4], array_to_string(parts[5:], '/'), moved.json FROM moved;
