# The navigation of the manual. Paths are relative to the root of the repository.
# docs/build fails if a page of docs/, or another page that the site links to, is missing here.
items:
  - name: Overview
    href: README.md
  - name: How Swim works
    href: docs/how-it-works.md
  - name: Guarantees and premises
    href: docs/guarantees.md
  - name: The SWIM library
    expanded: true
    items:
      - name: Tutorial
        href: docs/library-tutorial.md
      - name: Membership and its events
        href: docs/membership.md
      - name: Failure detection and split brain
        href: docs/partitions.md
      - name: Metadata, state and events
        href: docs/sharing.md
      - name: Messages, pub/sub and RPC
        href: docs/messages.md
      - name: Run and operate a worker
        href: docs/operating.md
      - name: Sharding and replicas
        href: docs/ownership.md
      - name: A replicated store
        href: samples/Ring/README.md
      - name: Embedding SWIM
        href: docs/embedding.md
      - name: Migrating from memberlist and Serf
        href: docs/moving-from-memberlist.md
      - name: .NET and Rust in one cluster
        href: docs/interop.md
  - name: ASP.NET Core
    expanded: true
    items:
      - name: Getting started
        href: docs/getting-started.md
      - name: Scaling out ASP.NET Core
        href: docs/scale-out.md
      - name: Production
        href: docs/production.md
      - name: Migrating from Redis
        href: docs/moving-from-redis.md
      - name: The shop sample
        href: samples/Shop/README.md
      - name: Cache invalidation
        href: docs/caching.md
      - name: FusionCache, L2 and other caches
        href: docs/other-caches.md
      - name: Your own cache
        href: docs/own-cache.md
      - name: Leader election and jobs
        href: docs/jobs.md
      - name: Job reference and cron
        href: docs/job-options.md
      - name: Keyed workers
        href: docs/workers.md
      - name: Distributed locks and fencing
        href: docs/locks.md
      - name: SignalR backplane
        href: docs/signalr.md
      - name: Presence
        href: docs/presence.md
      - name: Logins and Data Protection
        href: docs/logins.md
      - name: Rate limiting
        href: docs/rate-limits.md
      - name: Request forwarding
        href: docs/forwarding.md
      - name: Session affinity and Blazor
        href: docs/affinity.md
      - name: Service discovery
        href: docs/discovery.md
      - name: Further examples
        items:
          - name: Blazor Server on three instances
            href: samples/Blazor/README.md
          - name: An Aspire AppHost
            href: samples/AspireCluster/README.md
          - name: A reverse proxy with YARP
            href: samples/Gateway/README.md
          - name: Your own dashboard page
            href: samples/DashboardPage/README.md
  - name: Operating
    expanded: true
    items:
      - name: Health checks and graceful shutdown
        href: docs/health.md
      - name: Production checks and the doctor
        href: docs/production-checks.md
      - name: Networking
        href: docs/addresses.md
      - name: Hosting platforms
        href: deploy/platforms.md
      - name: Admission and lost instances
        href: docs/admission.md
      - name: Kubernetes and systemd
        href: deploy/README.md
      - name: Quorum witness and database seeds
        href: docs/witness.md
      - name: Security and encryption
        href: docs/security.md
      - name: Dashboard and commands
        href: docs/dashboard.md
      - name: Troubleshooting
        href: docs/troubleshooting.md
      - name: Upgrading
        href: docs/upgrading.md
  - name: Testing
    expanded: true
    items:
      - name: Integration and failover tests
        href: docs/testing.md
      - name: Faults in the simulator
        href: samples/SimulatedFaults/README.md
      - name: Correctness and platforms
        href: docs/correctness.md
        items:
          - name: The TLA+ models
            href: tla/README.md
          - name: Checks of each guarantee
            href: spec/verification.md
          - name: Scenarios
            href: spec/scenarios/README.md
  - name: Performance
    href: measurements/README.md
    items:
      - name: Caches
        href: measurements/caches.md
      - name: Messages
        href: measurements/messages.md
      - name: SignalR
        href: measurements/signalr.md
      - name: Failures
        href: measurements/failures.md
      - name: Other features
        href: measurements/features.md
      - name: Experiments
        href: measurements/experiments.md
  - name: Reference
    expanded: true
    items:
      - name: Settings
        href: docs/settings.md
      - name: Log entries
        href: docs/logs.md
      - name: Metrics and traces
        href: docs/telemetry.md
      - name: Limits
        href: docs/limits.md
      - name: Glossary
        href: docs/glossary.md
      - name: The swim tool
        href: tools/Swim.Cli/README.md
        items:
          - name: swim help joining
            href: docs/help/joining.md
          - name: swim help presets
            href: docs/help/presets.md
          - name: swim help encryption
            href: docs/help/encryption.md
          - name: swim help flapping
            href: docs/help/flapping.md
          - name: swim help why
            href: docs/help/why.md
          - name: swim help recording
            href: docs/help/recording.md
          - name: swim help exit-codes
            href: docs/help/exit-codes.md
      - name: Changelog
        href: CHANGELOG.md
  - name: Specification
    items:
      - name: Membership protocol
        href: spec/protocol.md
      - name: Design decisions
        href: spec/decisions.md
      - name: Amendments to foca
        href: spec/amendments/README.md
      - name: Rules, code and tests
        href: spec/correspondence.md
      - name: Wire format
        href: spec/wire-format.md
      - name: Rules of security
        href: spec/security.md
      - name: Rules of messaging
        href: spec/messaging.md
      - name: Rules of caching
        href: spec/caching.md
      - name: Rules of leases
        href: spec/leases.md
      - name: Rules of keyed workers
        href: spec/workers.md
      - name: Rules of the witness
        href: spec/witness.md
      - name: Rules of ownership
        href: spec/ownership.md
      - name: Rules of the SignalR backplane
        href: spec/signalr.md
      - name: Rules of presence
        href: spec/presence.md
      - name: Rules of rate limits
        href: spec/rate-limits.md
      - name: Rules of forwarding
        href: spec/forwarding.md
      - name: Addresses and blocked protocols
        href: spec/addresses.md
      - name: Rare cases of shared data
        href: spec/sharing.md
      - name: Limits of queues and tables
        href: spec/limits.md
      - name: Recording format
        href: spec/recording-format.md
      - name: Conformance kit
        href: spec/conformance.md
      - name: Test vectors
        href: spec/vectors/README.md
  - name: Contributing
    items:
      - name: Architecture
        href: ARCHITECTURE.md
      - name: How to contribute
        href: CONTRIBUTING.md
      - name: Map of the tests
        href: tests/README.md
      - name: Testing the guides
        href: tests/Swim.Guides/README.md
      - name: Released versions
        href: tests/Released/README.md
