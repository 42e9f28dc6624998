# Three members that find each other through the headless service. Its name resolves to the addresses of all pods, and
# the members resolve it again every minute. README.md says how to create the Secret with their key.
apiVersion: v1
kind: Service
metadata:
  name: peers
  annotations:
    config.linkerd.io/opaque-ports: "7946"
spec:
  clusterIP: None
  # With two families, the first of services need not be the first of pods.
  ipFamilyPolicy: PreferDualStack
  # Members have to find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    app: peer-list
  # A service mesh such as Istio routes connections between pods only to declared ports, and must not take this one for HTTP.
  # It leaves UDP alone.
  ports:
    - name: tcp-swim
      port: 7946
      appProtocol: tcp
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: peer-list
spec:
  serviceName: peers
  replicas: 3
  # Starts all pods at once: no member needs another one to start.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: peer-list
  template:
    metadata:
      labels:
        app: peer-list
      # Linkerd otherwise waits for the first bytes of a connection, so the closed port of a crashed pod looks open.
      annotations:
        config.linkerd.io/opaque-ports: "7946"
    spec:
      # It covers the host's ShutdownTimeout, and five times LeaveTimeout.
      terminationGracePeriodSeconds: 40
      # The group "app" of Microsoft's images. Only that group may read the keys.
      securityContext:
        fsGroup: 1654
      containers:
        - name: peer-list
          image: peer-list:latest
          # For the tag latest the default is Always, which fails with an image that is in no registry.
          imagePullPolicy: IfNotPresent
          # What the Pod Security Standard "restricted" asks for.
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
            seccompProfile:
              type: RuntimeDefault
          ports:
            - name: http
              containerPort: 8080
            # Members use this port by TCP too. It is listed once, as kubectl merges ports by their number.
            - name: swim
              containerPort: 7946
              protocol: UDP
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            # IPv4 or IPv6, with port 7946.
            - name: Swim__Bind
              value: $(POD_IP)
            # A pod keeps its name at a new address, and with it the keys that it owns.
            - name: Swim__Name
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: Swim__Seeds__0
              value: peers:7946
            - name: Swim__KeysFile
              value: /etc/swim/swim.keys
            - name: Swim__Encryption
              value: Required
          readinessProbe:
            httpGet:
              path: /ready
              port: http
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
            limits:
              memory: 256Mi
          # With subPath, the pod would not see a change of the Secret.
          volumeMounts:
            - name: keys
              mountPath: /etc/swim
              readOnly: true
      volumes:
        - name: keys
          secret:
            secretName: peer-list-swim
            defaultMode: 288 # 0440
