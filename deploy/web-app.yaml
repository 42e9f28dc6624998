# An ASP.NET Core application with Swim on three pods. docs/production.md says what the application must have.
# The pods have no persistent disk, so the application must also keep the keys of logins in its database, as that page shows.

# A seed whose name resolves to the addresses of all pods.
apiVersion: v1
kind: Service
metadata:
  name: web-swim
  annotations:
    config.linkerd.io/opaque-ports: "7946,7947"
spec:
  clusterIP: None
  # The pods must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    app: web
  # A service mesh such as Istio routes connections between pods only to declared ports, and must not take this one for HTTP.
  # It leaves UDP alone.
  ports:
    - name: tcp-swim
      port: 7946
      appProtocol: tcp
---
# What an ingress or another service calls.
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: web
  ports:
    - name: http
      port: 80
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 3
  # An old pod stops only when a new one has joined, so the keys of logins and the state of jobs are handed on.
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  # A release that crashes just after its start replaces no pod.
  minReadySeconds: 5
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
      # Linkerd otherwise waits for the first bytes of a connection, so the closed port of a crashed pod looks open.
      # A one-off command uses the second port.
      annotations:
        config.linkerd.io/opaque-ports: "7946,7947"
    spec:
      # It covers preStop, the host's ShutdownTimeout, and five times LeaveTimeout.
      terminationGracePeriodSeconds: 45
      # Jobs need a majority, so one node should not have most of the pods.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: web
          # Only the pods of one release count, because the old pods would otherwise keep the new ones from their nodes.
          matchLabelKeys: [pod-template-hash]
      # Swim does not call the API of Kubernetes.
      automountServiceAccountToken: false
      # The two security contexts have what the Pod Security level "restricted" asks for.
      securityContext:
        runAsNonRoot: true
        # The user "app" of Microsoft's images. Only its group may read the keys.
        runAsUser: 1654
        fsGroup: 1654
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: web
          image: registry.example.org/web:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          ports:
            - name: http
              containerPort: 8080
            # Members use this port by TCP too. It is listed once, because kubectl merges ports by their number.
            - name: swim
              containerPort: 7946
              protocol: UDP
          # This Secret has the connection string and the dashboard's token.
          envFrom:
            - secretRef:
                name: web-settings
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: Swim__Bind
              value: $(POD_IP)
            - name: Swim__Name
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # Give each environment its own name, and its own key.
            - name: Swim__ClusterName
              value: web-production
            - name: Swim__Seeds__0
              value: web-swim:7946
            - name: Swim__KeysFile
              value: /etc/swim/swim.keys
            - name: Swim__Encryption
              value: Required
            # The application takes a visitor's address from the last entry of X-Forwarded-For, which the ingress writes.
            # Remove this variable if visitors reach the pods without such a proxy, because they could then choose their address.
            - name: ASPNETCORE_FORWARDEDHEADERS_ENABLED
              value: "true"
          # A stopping pod answers until the Service has learned of the stop. DrainTime could wait too, but a deletion
          # without grace would then kill the member before it has left. This needs Kubernetes 1.30.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          # A pod gets requests when it has joined the cluster.
          readinessProbe:
            httpGet:
              path: /ready
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
          # A process that does not answer for a minute is restarted. This path does not ask Swim, because a restart repairs no network.
          livenessProbe:
            httpGet:
              path: /alive
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # There is no limit on the processor, because the others suspect a member that is throttled.
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 512Mi
          # With subPath, the pod would not see a change of the Secret.
          volumeMounts:
            - name: keys
              mountPath: /etc/swim
              readOnly: true
      volumes:
        - name: keys
          secret:
            secretName: web-swim
            defaultMode: 288 # 0440
---
# The drain of a node takes one pod at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: web
spec:
  maxUnavailable: 1
  # A pod that is not ready must not block the drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app: web
