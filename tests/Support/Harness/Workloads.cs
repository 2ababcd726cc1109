namespace Masterplan.Rehearsals.Harness;

internal static class Workloads
{
    /// <summary>A StatefulSet with a claim.</summary>
    public const string Database = """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: database, namespace: default }
        spec:
          serviceName: database
          replicas: 1
          selector: { matchLabels: { app: database } }
          template:
            metadata: { labels: { app: database } }
            spec:
              containers: [{ name: database, image: registry.example/database:1, volumeMounts: [{ name: data, mountPath: /data }] }]
          volumeClaimTemplates:
          - metadata: { name: data }
            spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }

        """;
}
