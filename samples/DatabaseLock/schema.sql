CREATE TABLE fences (name text PRIMARY KEY, token bigint NOT NULL);

-- These tables stand for your own data.
CREATE TABLE invoice_runs (scheduled_at timestamptz PRIMARY KEY, token bigint NOT NULL);
CREATE TABLE imports (source text NOT NULL, token bigint NOT NULL);
