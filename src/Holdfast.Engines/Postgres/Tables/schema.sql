CREATE TABLE IF NOT EXISTS holdfast_format (version integer PRIMARY KEY);

CREATE TABLE IF NOT EXISTS holdfast_entries (
  key bytea PRIMARY KEY,       -- the number of the Redis database, and half of the SHA-512 of the id
  ends_at_ms bigint NOT NULL,  -- 0 for never
  due_at_ms bigint,            -- when to look whether it has ended. A longer life leaves it, and so the indexes, unchanged
  version bigint NOT NULL,
  entry bytea NOT NULL         -- sealed with the other half of the hash
) WITH (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.05);

ALTER TABLE holdfast_entries ALTER entry SET STORAGE EXTERNAL;

CREATE INDEX IF NOT EXISTS holdfast_entries_due ON holdfast_entries (due_at_ms) WHERE due_at_ms IS NOT NULL;

-- The last batch of each writer. A batch that is sent again gets its outcomes from here.
CREATE TABLE IF NOT EXISTS holdfast_receipts (
  writer bigint PRIMARY KEY,
  batch bigint NOT NULL,
  outcomes smallint[] NOT NULL,
  written_at timestamptz NOT NULL
);

-- The first row has the place 0, and the timeline as its version. That is 0 if the server does not tell it.
-- While vacuum is held back, a key has many dead rows, and its live row is usually the last one in the index. Holdfast then sets
-- holdfast.dead_rows, and both functions search backwards, which is slower on a clean table.
-- With "key =" instead of BETWEEN, the planner would drop that order.
CREATE OR REPLACE FUNCTION holdfast_read(keys bytea[], now_ms bigint)
RETURNS TABLE (place integer, ends_at_ms bigint, version bigint, entry bytea)
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET enable_sort = off SET enable_indexscan = on
SET enable_hashjoin = off SET enable_mergejoin = off SET plan_cache_mode = force_generic_plan SET jit = off AS $$
BEGIN
  place := 0;
  BEGIN
    version := ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
  EXCEPTION WHEN OTHERS THEN
    version := 0;
  END;
  RETURN NEXT;
  IF current_setting('holdfast.dead_rows', true) = 'many' THEN
    RETURN QUERY
      SELECT asked.place::integer, e.ends_at_ms, e.version, e.entry
      FROM unnest(keys) WITH ORDINALITY AS asked (key, place),
        LATERAL (SELECT * FROM holdfast_entries WHERE key BETWEEN asked.key AND asked.key ORDER BY key DESC LIMIT 1) e
      WHERE e.ends_at_ms = 0 OR e.ends_at_ms > now_ms;
  ELSE
    RETURN QUERY
      SELECT asked.place::integer, e.ends_at_ms, e.version, e.entry
      FROM unnest(keys) WITH ORDINALITY AS asked (key, place) JOIN holdfast_entries e USING (key)
      WHERE e.ends_at_ms = 0 OR e.ends_at_ms > now_ms;
  END IF;
END $$;

-- Applies a batch of commits in order. Each one is applied whole or not at all.
-- kinds: 0 check, 1 put, 2 delete, 3 renew, 4 flush. conditions: 0 always, 1 absent, 2 present, 3 same value, 4 unchanged.
-- With a negative basis end, an entry that ends by that time counts as absent. That skips the tombstones of earlier logouts.
-- Returns for each commit: 0 done, 1 a condition failed on a live entry, 2 on a missing one, 3 too late, 4 blocked.
-- If locks_databases is null, a batch does not wait for a database that another one has locked. All its commits are then blocked.
CREATE OR REPLACE FUNCTION holdfast_commit(
  writer_id bigint, batch_number bigint, timeline bigint, now_ms bigint,
  databases integer[], locks_databases boolean, key_locks bigint[],
  last_changes integer[], deadlines_ms bigint[],
  kinds smallint[], conditions smallint[], keys bytea[], basis_versions bigint[], basis_ends bigint[],
  ends bigint[], versions bigint[], entries bytea[])
RETURNS smallint[]
LANGUAGE plpgsql SET enable_seqscan = off SET enable_sort = off SET enable_indexscan = on SET enable_tidscan = on
SET plan_cache_mode = force_generic_plan SET jit = off SET lock_timeout = '1s' AS $$
DECLARE
  results smallint[];
  outcome smallint;
  first_change integer := 1;
  live record;
  is_blocked boolean := false;
  backwards constant boolean := current_setting('holdfast.dead_rows', true) IS NOT DISTINCT FROM 'many';
  is_bulk constant boolean := locks_databases IS TRUE AND cardinality(last_changes) = 1 AND 2 >= ALL (kinds);
  own_keys constant bytea := decode('10', 'hex');
  high_keys constant bytea := decode('ff', 'hex');  -- the databases from 16 on
  own_end_ms bigint;  -- no fence or tombstone of this batch ends later; null if that is unknown
  checks_only_own boolean;  -- whether the batch has no other conditions
  changes_own boolean;
BEGIN
  IF timeline <> 0 THEN
    IF ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint <> timeline THEN
      RAISE object_not_in_prerequisite_state USING MESSAGE = 'the server is on another timeline';
    END IF;
  END IF;

  -- Only a warning tells that the wait for a standby was cancelled.
  PERFORM set_config('client_min_messages', 'warning', true);

  -- A repeated batch writes too. So its commit waits until the standby has the first one.
  PERFORM pg_advisory_xact_lock(writer_id);
  UPDATE holdfast_receipts SET written_at = clock_timestamp() WHERE writer = writer_id AND batch >= batch_number
    RETURNING outcomes INTO results;
  IF FOUND THEN
    RETURN results;
  END IF;

  -- Rows cannot lock a key that is absent. All writers take these locks in one order, so there is no deadlock.
  IF locks_databases THEN
    PERFORM pg_advisory_xact_lock('holdfast_entries'::regclass::integer, number) FROM unnest(databases) number;
  ELSIF locks_databases IS NULL THEN
    PERFORM FROM unnest(databases) number WHERE NOT pg_try_advisory_xact_lock_shared('holdfast_entries'::regclass::integer, number);
    is_blocked := FOUND;
    PERFORM pg_advisory_xact_lock(number) FROM unnest(key_locks) number WHERE NOT is_blocked;
  ELSE
    PERFORM pg_advisory_xact_lock_shared('holdfast_entries'::regclass::integer, number) FROM unnest(databases) number;
    PERFORM pg_advisory_xact_lock(number) FROM unnest(key_locks) number;
  END IF;

  -- Nearly every write checks that a fence or a tombstone is absent. One query usually answers that for the whole batch.
  IF 1 = ANY (conditions) AND NOT is_bulk THEN
    SELECT (SELECT CASE WHEN min(ends_at_ms) = 0 THEN NULL ELSE coalesce(max(ends_at_ms), 0) END FROM holdfast_entries WHERE key = ANY (own)),
        cardinality(own) = cardinality(array_remove(conditions, 0::smallint)), are_changed
      INTO own_end_ms, checks_only_own, changes_own
      FROM (SELECT array_agg(asked) FILTER (WHERE needs = 1), bool_or(kind <> 0)
        FROM (SELECT unnest(keys), unnest(conditions), unnest(kinds)) AS changes (asked, needs, kind)
        WHERE asked > own_keys AND asked < high_keys) AS checked (own, are_changed);
  END IF;

  -- Plain saves cannot fail each other's conditions. So if none is stopped, one statement stores them all.
  IF cardinality(last_changes) > 2 AND checks_only_own AND own_end_ms <= now_ms AND 1 >= ALL (kinds)
    AND NOT (changes_own OR is_blocked OR backwards) AND date_part('epoch', clock_timestamp()) * 1000 <= ALL (deadlines_ms) THEN
    INSERT INTO holdfast_entries AS e
      SELECT keys[i], ends[i], nullif(ends[i], 0), versions[i], entries[i]
      FROM (SELECT max(put) FROM unnest(array_positions(kinds, 1::smallint)) put GROUP BY keys[put]) AS last_puts (i)
      ON CONFLICT (key) DO UPDATE SET ends_at_ms = excluded.ends_at_ms, version = excluded.version,
        entry = excluded.entry, due_at_ms = least(e.due_at_ms, excluded.due_at_ms);
    results := array_fill(0::smallint, ARRAY[cardinality(last_changes)]);
    last_changes := '{}';  -- leaves nothing for the loop
  END IF;

  FOR c IN 1..cardinality(last_changes) LOOP
    -- Its client has got an error, and may have logged out since.
    outcome := CASE WHEN date_part('epoch', clock_timestamp()) * 1000 > deadlines_ms[c] THEN 3 WHEN is_blocked THEN 4 ELSE 0 END;

    -- Other writes wait for a bulk commit. So it runs three statements, instead of one or two for each row.
    -- None is a plain join, because a plan from the time when the table was small would read all of it.
    IF is_bulk AND outcome = 0 THEN
      PERFORM set_config('work_mem', '128MB', true);  -- a full disk has no room for temporary files
      outcome := coalesce((
        SELECT CASE WHEN e.key IS NULL THEN 2 ELSE 1 END
        FROM unnest(keys, conditions, basis_versions, basis_ends) AS asked (key, needs, version, ends_at_ms)
          LEFT JOIN LATERAL (SELECT * FROM holdfast_entries WHERE key = asked.key LIMIT 1) e
            ON e.ends_at_ms = 0 OR e.ends_at_ms > greatest(now_ms, -asked.ends_at_ms)
        WHERE needs <> 0 AND CASE WHEN e.key IS NULL THEN needs <> 1
          ELSE needs = 1 OR (needs >= 3 AND e.version <> asked.version) OR (needs = 4 AND e.ends_at_ms <> asked.ends_at_ms) END
        LIMIT 1), 0);
      DELETE FROM holdfast_entries
        WHERE outcome = 0 AND key = ANY (ARRAY(SELECT asked FROM unnest(keys, kinds) AS changes (asked, kind) WHERE kind = 2));
      INSERT INTO holdfast_entries AS e
        SELECT DISTINCT ON (key) key, ends_at_ms, nullif(ends_at_ms, 0), version, entry  -- two keys can share a record
        FROM unnest(keys, kinds, ends, versions, entries) AS asked (key, kind, ends_at_ms, version, entry) WHERE outcome = 0 AND kind = 1
        ON CONFLICT (key) DO UPDATE SET ends_at_ms = excluded.ends_at_ms, version = excluded.version,
          entry = excluded.entry, due_at_ms = least(e.due_at_ms, excluded.due_at_ms);
      results[c] := outcome;
      EXIT;
    END IF;

    FOR i IN first_change..last_changes[c] LOOP
      EXIT WHEN outcome <> 0 OR (checks_only_own AND own_end_ms <= now_ms);
      CONTINUE WHEN conditions[i] = 0
          OR (conditions[i] = 1 AND keys[i] BETWEEN own_keys AND high_keys AND own_end_ms <= greatest(now_ms, -basis_ends[i]));
      IF backwards THEN
        SELECT version, ends_at_ms INTO live
          FROM (SELECT * FROM holdfast_entries WHERE key BETWEEN keys[i] AND keys[i] ORDER BY key DESC LIMIT 1) e
          WHERE ends_at_ms = 0 OR ends_at_ms > greatest(now_ms, -basis_ends[i]);
      ELSE
        SELECT version, ends_at_ms INTO live FROM holdfast_entries
          WHERE key = keys[i] AND (ends_at_ms = 0 OR ends_at_ms > greatest(now_ms, -basis_ends[i]));
      END IF;
      IF NOT FOUND THEN
        outcome := CASE WHEN conditions[i] = 1 THEN 0 ELSE 2 END;
      ELSIF conditions[i] = 1
        OR (conditions[i] >= 3 AND live.version <> basis_versions[i])
        OR (conditions[i] = 4 AND live.ends_at_ms <> basis_ends[i]) THEN
        outcome := 1;
      END IF;
    END LOOP;

    FOR i IN first_change..last_changes[c] LOOP
      CONTINUE WHEN outcome <> 0 OR kinds[i] = 0;
      IF keys[i] BETWEEN own_keys AND high_keys AND own_end_ms IS NOT NULL THEN
          own_end_ms := CASE WHEN ends[i] <> 0 THEN greatest(own_end_ms, ends[i]) END;
      END IF;

      -- This finds nothing if the key is new, or if a sweep has just changed its row.
      IF backwards AND kinds[i] IN (1, 3) AND conditions[i] <> 1 THEN
        UPDATE holdfast_entries SET ends_at_ms = ends[i], due_at_ms = least(due_at_ms, nullif(ends[i], 0)),
            version = CASE kinds[i] WHEN 1 THEN versions[i] ELSE version END, entry = CASE kinds[i] WHEN 1 THEN entries[i] ELSE entry END
          WHERE ctid = (SELECT ctid FROM holdfast_entries WHERE key BETWEEN keys[i] AND keys[i] ORDER BY key DESC LIMIT 1);
        CONTINUE WHEN FOUND;
      END IF;

      IF kinds[i] = 1 THEN
        INSERT INTO holdfast_entries AS e VALUES (keys[i], ends[i], nullif(ends[i], 0), versions[i], entries[i])
          ON CONFLICT (key) DO UPDATE SET ends_at_ms = excluded.ends_at_ms, version = excluded.version,
            entry = excluded.entry, due_at_ms = least(e.due_at_ms, excluded.due_at_ms);
      ELSIF kinds[i] = 2 THEN
        DELETE FROM holdfast_entries WHERE key = keys[i];
      ELSIF kinds[i] = 3 THEN
        UPDATE holdfast_entries SET ends_at_ms = ends[i], due_at_ms = least(due_at_ms, nullif(ends[i], 0))
          WHERE key = keys[i];
      ELSIF kinds[i] = 4 THEN
        DELETE FROM holdfast_entries WHERE key > keys[i]
          AND key < set_byte(keys[i], length(keys[i]) - 1, get_byte(keys[i], length(keys[i]) - 1) + 1);
      END IF;
    END LOOP;

    results[c] := outcome;
    first_change := last_changes[c] + 1;
  END LOOP;

  INSERT INTO holdfast_receipts VALUES (writer_id, batch_number, results, clock_timestamp())
    ON CONFLICT (writer) DO UPDATE SET batch = excluded.batch, outcomes = excluded.outcomes, written_at = excluded.written_at;
  RETURN results;
END $$;

COMMENT ON FUNCTION holdfast_commit IS 'revision 7';

-- Default privileges can have given the new tables to other roles, as to "anon" on Supabase.
DO $$
DECLARE
  given record;
BEGIN
  IF EXISTS (SELECT FROM holdfast_format) THEN
    RETURN;
  END IF;

  FOR given IN
    SELECT DISTINCT kind, name, grantee FROM (
      SELECT 'TABLE', oid::regclass::text, relowner, relacl FROM pg_class
        WHERE oid IN ('holdfast_format'::regclass, 'holdfast_entries'::regclass, 'holdfast_receipts'::regclass)
      UNION ALL
      SELECT 'FUNCTION', oid::regprocedure::text, proowner, coalesce(proacl, acldefault('f', proowner)) FROM pg_proc
        WHERE oid IN ('holdfast_read'::regproc, 'holdfast_commit'::regproc)
    ) objects (kind, name, owner, rights), aclexplode(rights) WHERE grantee <> owner
  LOOP
    EXECUTE format('REVOKE ALL ON %s %s FROM %s', given.kind, given.name,
      CASE given.grantee WHEN 0 THEN 'PUBLIC' ELSE given.grantee::regrole::text END);
  END LOOP;

  INSERT INTO holdfast_format VALUES (1);
END $$;
