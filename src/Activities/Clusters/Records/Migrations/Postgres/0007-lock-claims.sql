INSERT INTO claims (cluster, kind, subject, json)
SELECT cluster, 'lock', '', row_to_json(claim)::text
FROM disruptionlocks,
    LATERAL (SELECT owner AS "Owner", purpose AS "Purpose", fence AS "Fence", expiresat AS "ExpiresAt") claim;

DROP TABLE disruptionlocks;

-- Only for programs that use the public ClusterDatabase.DisruptionLocks. A DELETE needs no rule.
CREATE VIEW disruptionlocks AS
SELECT cluster,
    claims.json::json ->> 'Owner' AS owner,
    claims.json::json ->> 'Purpose' AS purpose,
    (claims.json::json ->> 'Fence')::bigint AS fence,
    (claims.json::json ->> 'ExpiresAt')::bigint AS expiresat
FROM claims WHERE kind = 'lock';

CREATE RULE insert_lock AS ON INSERT TO disruptionlocks DO INSTEAD
INSERT INTO claims (cluster, kind, subject, json) VALUES (new.cluster, 'lock', '',
    json_build_object('Owner', new.owner, 'Purpose', new.purpose, 'Fence', new.fence, 'ExpiresAt', new.expiresat));

CREATE RULE update_lock AS ON UPDATE TO disruptionlocks DO INSTEAD
UPDATE claims
SET json = json_build_object('Owner', new.owner, 'Purpose', new.purpose, 'Fence', new.fence, 'ExpiresAt', new.expiresat)
WHERE claims.cluster = old.cluster AND claims.kind = 'lock' AND (claims.json::json ->> 'Fence')::bigint = old.fence;
