apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
volumePluginDir: /var/lib/node/volumes
clusterDNS: [10.244.0.1]
clusterDomain: cluster.local
resolvConf: ""

# A user namespace may not use cgroups.
featureGates: { KubeletInUserNamespace: true }
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
makeIPTablesUtilChains: false
hairpinMode: none

# The images are in no registry, so they must never be removed.
imageGCHighThresholdPercent: 100
evictionHard: { nodefs.available: 0% }

# Only this namespace reaches the kubelet, and there is no authority for client certificates.
authentication: { webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
