apiVersion: v1
kind: PersistentVolume
metadata: { name: store }
spec:
  accessModes: [ReadWriteMany]
  capacity: { storage: 100Mi }
  hostPath: { path: /var/lib/store }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: store }
spec:
  accessModes: [ReadWriteMany]
  resources: { requests: { storage: 100Mi } }
  volumeName: store
