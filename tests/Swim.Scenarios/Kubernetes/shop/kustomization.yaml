# The manifest of the manual, with a folder for the shop's prices and with the job of ObservedJob.cs.
resources:
  - ../../../../deploy/web-app.yaml
  - store.yaml
secretGenerator:
  - name: web-settings
    literals: [SWIM_CONTROL_TOKEN=the-token-of-the-test]
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web }
      spec:
        template:
          spec:
            containers:
              - name: web
                env:
                  - { name: Store, value: /var/lib/store }
                  - { name: ASPNETCORE_HOSTINGSTARTUPASSEMBLIES, value: Swim.Scenarios }
                  - { name: Logging__Console__FormatterName, value: simple }
                  - { name: Logging__Console__FormatterOptions__SingleLine, value: "true" }
                volumeMounts:
                  - { name: store, mountPath: /var/lib/store }
            volumes:
              - { name: store, persistentVolumeClaim: { claimName: store } }
