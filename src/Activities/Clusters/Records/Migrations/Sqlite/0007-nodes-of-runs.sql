-- A child run is named after its node, whose name begins with that of the cluster.
INSERT INTO Claims (Cluster, Kind, Subject, Json)
SELECT c.Name, 'work', i.Id || '/' || i.Name, json_object('Holder', i.Id, 'Node', i.Name)
FROM Instances i JOIN Clusters c ON i.Name LIKE c.Name || '-%'
WHERE i.ParentInstanceId IS NOT NULL AND i.FinishedAt IS NULL;
