-- A child run is named after its node, whose name begins with that of the cluster.
INSERT INTO claims (cluster, kind, subject, json)
SELECT c.name, 'work', i.id || '/' || i.name, row_to_json(claim)::text
FROM instances i JOIN clusters c ON i.name LIKE c.name || '-%',
    LATERAL (SELECT i.id AS "Holder", i.name AS "Node") claim
WHERE i.parentinstanceid IS NOT NULL AND i.finishedat IS NULL;
