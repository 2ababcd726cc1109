# Exoscale's CSI driver with its sidecars.
#
# Everything is as in the driver's folder deployment/0.34.7, except that:
# - the attacher waits two minutes, because a real attachment can outlast its default of 15 s
# - volumes and snapshots are named after the cluster, so that a teardown finds them
# - the controllers look at this zone only
# - the storage class and the class of snapshots are the default ones
# - there are as many controllers as workers, two at the most
# - the service accounts may do what the sidecars' documents ask for, and keep leases in kube-system only
# - the nodes' account may watch attachments, which the driver's preStop hook needs on drained nodes
# - pods restart when the API key has changed, which they read at their start
# - images are pinned, and pulled only where they are missing; memory is limited, CPU is not
# - cluster-autoscaler may remove the nodes of controllers
# - sidecars log less, and elect their leaders as they do by default
# - the kinds for snapshots are of version v1 alone, and their schemas are short
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: volumesnapshotclasses.snapshot.storage.k8s.io
  annotations:
    api-approved.kubernetes.io: https://github.com/kubernetes-csi/external-snapshotter/pull/419
spec:
  group: snapshot.storage.k8s.io
  scope: Cluster
  names:
    kind: VolumeSnapshotClass
    plural: volumesnapshotclasses
    shortNames: [vsclass, vsclasses]
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns:
    - {name: Driver, type: string, jsonPath: .driver}
    - {name: DeletionPolicy, type: string, jsonPath: .deletionPolicy}
    schema:
      openAPIV3Schema:
        type: object
        required: [deletionPolicy, driver]
        properties:
          deletionPolicy: {type: string, enum: [Delete, Retain]}
          driver: {type: string}
          parameters: {type: object, additionalProperties: {type: string}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: volumesnapshotcontents.snapshot.storage.k8s.io
  annotations:
    api-approved.kubernetes.io: https://github.com/kubernetes-csi/external-snapshotter/pull/419
spec:
  group: snapshot.storage.k8s.io
  scope: Cluster
  names:
    kind: VolumeSnapshotContent
    plural: volumesnapshotcontents
    shortNames: [vsc, vscs]
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: ReadyToUse, type: boolean, jsonPath: .status.readyToUse}
    - {name: VolumeSnapshot, type: string, jsonPath: .spec.volumeSnapshotRef.name}
    schema:
      openAPIV3Schema:
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            required: [deletionPolicy, driver, source, volumeSnapshotRef]
            x-kubernetes-preserve-unknown-fields: true
            properties:
              deletionPolicy: {type: string, enum: [Delete, Retain]}
              driver: {type: string}
              source: {type: object, x-kubernetes-preserve-unknown-fields: true}
              volumeSnapshotRef: {type: object, x-kubernetes-preserve-unknown-fields: true}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: volumesnapshots.snapshot.storage.k8s.io
  annotations:
    api-approved.kubernetes.io: https://github.com/kubernetes-csi/external-snapshotter/pull/419
spec:
  group: snapshot.storage.k8s.io
  scope: Namespaced
  names:
    kind: VolumeSnapshot
    plural: volumesnapshots
    shortNames: [vs]
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: ReadyToUse, type: boolean, jsonPath: .status.readyToUse}
    - {name: SourcePVC, type: string, jsonPath: .spec.source.persistentVolumeClaimName}
    - {name: RestoreSize, type: string, jsonPath: .status.restoreSize}
    schema:
      openAPIV3Schema:
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            required: [source]
            properties:
              source:
                type: object
                properties:
                  persistentVolumeClaimName: {type: string}
                  volumeSnapshotContentName: {type: string}
                oneOf:
                - required: [persistentVolumeClaimName]
                - required: [volumeSnapshotContentName]
              volumeSnapshotClassName: {type: string}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: exoscale-csi-controller
  namespace: kube-system
  labels:
    app: exoscale-csi-controller
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: exoscale-csi-node
  namespace: kube-system
  labels:
    app: exoscale-csi-node
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: exoscale-csi-controller
rules:
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [""]
  resources: [persistentvolumeclaims, persistentvolumeclaims/status]
  verbs: [get, list, watch, update, patch]
- apiGroups: [""]
  resources: [nodes, pods]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [events]
  verbs: [get, list, watch, create, update, patch]
- apiGroups: [storage.k8s.io]
  resources: [csinodes, storageclasses]
  verbs: [get, list, watch]
- apiGroups: [storage.k8s.io]
  resources: [volumeattachments, volumeattachments/status]
  verbs: [get, list, watch, update, patch]
- apiGroups: [snapshot.storage.k8s.io]
  resources: [volumesnapshotclasses]
  verbs: [get, list, watch]
- apiGroups: [snapshot.storage.k8s.io]
  resources: [volumesnapshots, volumesnapshots/status, volumesnapshotcontents/status]
  verbs: [get, list, watch, update, patch]
- apiGroups: [snapshot.storage.k8s.io]
  resources: [volumesnapshotcontents]
  verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: exoscale-csi-controller
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: exoscale-csi-controller
subjects:
- kind: ServiceAccount
  name: exoscale-csi-controller
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: exoscale-csi-controller
  namespace: kube-system
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: exoscale-csi-controller
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: exoscale-csi-controller
subjects:
- kind: ServiceAccount
  name: exoscale-csi-controller
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: exoscale-csi-node
rules:
- apiGroups: [""]
  resources: [nodes, pods]
  verbs: [get, list, watch]
- apiGroups: [storage.k8s.io]
  resources: [volumeattachments]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: exoscale-csi-node
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: exoscale-csi-node
subjects:
- kind: ServiceAccount
  name: exoscale-csi-node
  namespace: kube-system
---
apiVersion: v1
kind: Secret
metadata:
  name: exoscale-credentials
  namespace: kube-system
type: Opaque
data:
  EXOSCALE_API_KEY: "{{apiKey}}"
  EXOSCALE_API_SECRET: "{{apiSecret}}"
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: csi.exoscale.com
spec:
  attachRequired: true
  podInfoOnMount: true
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: exoscale-csi-controller
  namespace: kube-system
spec:
  replicas: "{{replicas}}"
  selector:
    matchLabels:
      app: exoscale-csi-controller
  template:
    metadata:
      labels:
        app: exoscale-csi-controller
      annotations:
        masterplan/api-key: "{{apiKeyHash}}"
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: socket-dir
    spec:
      serviceAccountName: exoscale-csi-controller
      priorityClassName: system-cluster-critical
      dnsPolicy: Default
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app: exoscale-csi-controller
      containers:
      - name: exoscale-csi-plugin
        image: "{{images.volumeDriver}}"
        args: [--endpoint=unix:///csi/csi.sock, --mode=controller, "--zones={{zone}}", --v=4]
        env:
        - name: CSI_NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        envFrom:
        - secretRef:
            name: exoscale-credentials
        ports:
        - name: healthz
          containerPort: 9808
          protocol: TCP
        livenessProbe:
          httpGet:
            path: /healthz
            port: healthz
          initialDelaySeconds: 10
          timeoutSeconds: 3
        resources: {requests: {cpu: 10m, memory: 20Mi}, limits: {memory: 500Mi}}
        # It reads the instance's metadata from a device where the Node object lacks them.
        securityContext:
          privileged: true
        volumeMounts:
        - {name: socket-dir, mountPath: /csi}
        - {name: device-dir, mountPath: /dev}
      - name: csi-provisioner
        image: "{{images.volumeProvisioner}}"
        args:
        - --csi-address=/csi/csi.sock
        - --volume-name-prefix={{cluster}}
        - --default-fstype=ext4
        - --feature-gates=Topology=true
        - --timeout=10h
        - --leader-election
        resources: {requests: {cpu: 10m, memory: 20Mi}, limits: {memory: 500Mi}}
        volumeMounts:
        - {name: socket-dir, mountPath: /csi}
      - name: csi-attacher
        image: "{{images.volumeAttacher}}"
        args: [--csi-address=/csi/csi.sock, --leader-election, --timeout=2m]
        resources: {requests: {cpu: 10m, memory: 20Mi}, limits: {memory: 500Mi}}
        volumeMounts:
        - {name: socket-dir, mountPath: /csi}
      - name: csi-snapshotter
        image: "{{images.volumeSnapshotter}}"
        args: [--csi-address=/csi/csi.sock, "--snapshot-name-prefix={{cluster}}", --leader-election]
        resources: {requests: {cpu: 10m, memory: 20Mi}, limits: {memory: 200Mi}}
        volumeMounts:
        - {name: socket-dir, mountPath: /csi}
      - name: snapshot-controller
        image: "{{images.volumeSnapshotController}}"
        args: [--leader-election]
        resources: {requests: {cpu: 10m, memory: 20Mi}, limits: {memory: 200Mi}}
      - name: csi-resizer
        image: "{{images.volumeResizer}}"
        args: [--csi-address=/csi/csi.sock, --leader-election]
        resources: {requests: {cpu: 10m, memory: 20Mi}, limits: {memory: 500Mi}}
        volumeMounts:
        - {name: socket-dir, mountPath: /csi}
      - name: liveness-probe
        image: "{{images.volumeControllerProbe}}"
        args: [--csi-address=/csi/csi.sock]
        resources: {requests: {cpu: 10m, memory: 20Mi}, limits: {memory: 100Mi}}
        volumeMounts:
        - {name: socket-dir, mountPath: /csi}
      volumes:
      - name: socket-dir
        emptyDir: {}
      - name: device-dir
        hostPath:
          path: /dev
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: exoscale-csi-node
  namespace: kube-system
spec:
  selector:
    matchLabels:
      app: exoscale-csi-node
  template:
    metadata:
      labels:
        app: exoscale-csi-node
      annotations:
        masterplan/api-key: "{{apiKeyHash}}"
    spec:
      serviceAccountName: exoscale-csi-node
      priorityClassName: system-node-critical
      tolerations:
      - operator: Exists
      containers:
      - name: exoscale-csi-plugin
        image: "{{images.volumeDriver}}"
        args: [--endpoint=unix:///csi/csi.sock, --mode=node, --v=4]
        env:
        - name: CSI_NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        envFrom:
        - secretRef:
            name: exoscale-credentials
        # Waits until the volumes of a drained node are detached.
        lifecycle:
          preStop:
            exec:
              command: [/exoscale-csi-driver, pre-stop-hook]
        ports:
        - name: healthz
          containerPort: 9808
          protocol: TCP
        livenessProbe:
          httpGet:
            path: /healthz
            port: healthz
          initialDelaySeconds: 10
          timeoutSeconds: 3
        resources: {requests: {cpu: 10m, memory: 20Mi}, limits: {memory: 200Mi}}
        securityContext:
          privileged: true
        volumeMounts:
        - {name: plugin-dir, mountPath: /csi}
        - {name: kubelet-dir, mountPath: /var/lib/kubelet, mountPropagation: Bidirectional}
        - {name: device-dir, mountPath: /dev}
      - name: csi-node-driver-registrar
        image: "{{images.volumeRegistrar}}"
        args: [--csi-address=/csi/csi.sock, --kubelet-registration-path=/var/lib/kubelet/plugins/csi.exoscale.com/csi.sock]
        resources: {requests: {cpu: 10m, memory: 20Mi}, limits: {memory: 100Mi}}
        volumeMounts:
        - {name: plugin-dir, mountPath: /csi}
        - {name: registration-dir, mountPath: /registration}
      - name: liveness-probe
        image: "{{images.volumeNodeProbe}}"
        args: [--csi-address=/csi/csi.sock]
        resources: {requests: {cpu: 10m, memory: 20Mi}, limits: {memory: 100Mi}}
        volumeMounts:
        - {name: plugin-dir, mountPath: /csi}
      volumes:
      - name: plugin-dir
        hostPath:
          path: /var/lib/kubelet/plugins/csi.exoscale.com
          type: DirectoryOrCreate
      - name: registration-dir
        hostPath:
          path: /var/lib/kubelet/plugins_registry
          type: DirectoryOrCreate
      - name: kubelet-dir
        hostPath:
          path: /var/lib/kubelet
          type: Directory
      - name: device-dir
        hostPath:
          path: /dev
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: exoscale-sbs
  annotations:
    storageclass.kubernetes.io/is-default-class: "true"
provisioner: csi.exoscale.com
reclaimPolicy: Delete
allowVolumeExpansion: true
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: exoscale-sbs-retain
provisioner: csi.exoscale.com
reclaimPolicy: Retain
allowVolumeExpansion: true
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: exoscale-snapshot
  annotations:
    snapshot.storage.kubernetes.io/is-default-class: "true"
driver: csi.exoscale.com
deletionPolicy: Delete
