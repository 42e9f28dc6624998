# The navigation of the manual. Paths are relative to the root of the repository.
# docs/build fails if a page of docs/, or another page that the site links to, is missing here.
items:
  - name: Overview
    href: README.md
  - name: Start
    expanded: true
    items:
      - name: How Swim works
        href: docs/how-it-works.md
      - name: Getting started
        href: docs/getting-started.md
      - name: From one instance to three
        href: docs/scale-out.md
      - name: Moving from Redis
        href: docs/moving-from-redis.md
      - name: Settings
        href: docs/settings.md
      - name: Aspire
        href: docs/aspire.md
      - name: Testing a service
        href: docs/testing.md
      - name: The shop sample
        href: samples/Shop/README.md
  - name: Use it
    items:
      - name: Membership changes
        href: docs/membership.md
      - name: Caches
        href: docs/caching.md
        items:
          - name: Second levels and keyed caches
            href: docs/cache-levels.md
          - name: FusionCache and the output cache
            href: docs/other-caches.md
      - name: Jobs
        href: docs/jobs.md
        items:
          - name: Options, runs and leaders
            href: docs/job-options.md
          - name: A lock of your own
            href: docs/job-locks.md
      - name: A worker for each key
        href: docs/workers.md
      - name: Logins
        href: docs/logins.md
      - name: SignalR
        href: docs/signalr.md
      - name: Who is online
        href: docs/presence.md
      - name: Rate limits
        href: docs/rate-limits.md
      - name: Calling a service by name
        href: docs/discovery.md
      - name: Readiness
        href: docs/readiness.md
  - name: Share data
    items:
      - name: Which way to choose
        href: docs/choosing.md
      - name: Messages, calls and topics
        href: docs/messages.md
        items:
          - name: How messages are delivered
            href: docs/delivery.md
      - name: Names, tags and shared state
        href: docs/sharing.md
      - name: Events and queries
        href: docs/events.md
      - name: Sharding
        href: docs/ownership.md
      - name: Forwarding requests
        href: docs/forwarding.md
      - name: No sticky sessions
        href: docs/affinity.md
        items:
          - name: Blazor Server
            href: docs/blazor.md
  - name: Deploy it
    items:
      - name: Production checklist
        href: docs/production.md
      - name: Where it can run
        href: docs/hosting.md
      - name: Addresses, ports and seeds
        href: docs/addresses.md
      - name: Seeds from a database
        href: docs/database-seeds.md
      - name: A database as witness
        href: docs/witness.md
      - name: Kubernetes and systemd
        href: deploy/README.md
      - name: Stopping and restarting
        href: docs/operating.md
      - name: Upgrading
        href: docs/upgrading.md
      - name: Detection time
        href: docs/configuration.md
      - name: What each failure costs
        href: docs/partitions.md
      - name: Limits
        href: docs/limits.md
      - name: Platforms
        href: docs/platforms.md
  - name: Secure it
    items:
      - name: Encryption and keys
        href: docs/keys.md
      - name: What a stranger can do
        href: docs/security.md
  - name: Monitor it
    items:
      - name: Health and hints
        href: docs/health.md
      - name: Metrics and traces
        href: docs/telemetry.md
      - name: Logs
        href: docs/logs.md
  - name: Fix it
    items:
      - name: Troubleshooting
        href: docs/troubleshooting.md
      - name: Why a member went down
        href: docs/why.md
      - name: Changing a running cluster
        href: docs/commands.md
      - name: The dashboard
        href: docs/dashboard.md
        items:
          - name: Adding a page
            href: docs/dashboard-pages.md
  - name: The swim tool
    items:
      - name: Commands
        href: tools/Swim.Cli/README.md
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
  - name: Embed it
    items:
      - name: Your own transport, identity and broadcasts
        href: docs/embedding.md
      - name: .NET and Rust in one cluster
        href: docs/interop.md
  - name: Trust it
    items:
      - name: Correctness
        href: docs/correctness.md
      - name: Performance
        href: spec/performance.md
        items:
          - name: Caches
            href: spec/caches-performance.md
          - name: Messages
            href: spec/messages-performance.md
          - name: SignalR
            href: spec/signalr-performance.md
      - name: Experiments
        href: spec/experiments.md
      - name: Scenarios
        href: spec/scenarios/README.md
      - name: The TLA+ models
        href: tla/README.md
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
      - name: Security
        href: spec/security.md
      - name: Messaging
        href: spec/messaging.md
      - name: Caching
        href: spec/caching.md
      - name: Leases
        href: spec/leases.md
      - name: Keyed workers
        href: spec/workers.md
      - name: Database witness
        href: spec/witness.md
      - name: Ownership
        href: spec/ownership.md
      - name: SignalR backplane
        href: spec/signalr.md
      - name: Presence
        href: spec/presence.md
      - name: Rate limits
        href: spec/rate-limits.md
      - name: Recording format
        href: spec/recording-format.md
      - name: Conformance kit
        href: spec/conformance.md
      - name: Test vectors
        href: spec/vectors/README.md
  - name: Change it
    items:
      - name: Architecture
        href: ARCHITECTURE.md
      - name: Contributing
        href: CONTRIBUTING.md
      - name: Testing the guides
        href: tests/Swim.Guides/README.md
      - name: Released versions
        href: tests/Released/README.md
      - name: Changelog
        href: CHANGELOG.md
