--
-- PostgreSQL database dump
--

\restrict PWwaMQX6LGiAyyuZXcduUEdTMYFD96UtqKJfOiccLdRaLMbgcwSNO5IVgc8LEcB

-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: holdfast_commit(bigint, bigint, bigint, bigint, integer[], boolean, bigint[], integer[], bigint[], smallint[], smallint[], bytea[], bigint[], bigint[], bigint[], bigint[], bytea[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.holdfast_commit(writer_id bigint, batch_number bigint, timeline bigint, now_ms bigint, databases integer[], locks_databases boolean, key_locks bigint[], last_changes integer[], deadlines_ms bigint[], kinds smallint[], conditions smallint[], keys bytea[], basis_versions bigint[], basis_ends bigint[], ends bigint[], versions bigint[], entries bytea[]) RETURNS smallint[]
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET enable_indexscan TO 'on'
    SET enable_tidscan TO 'on'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET lock_timeout TO '1s'
    AS $$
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


--
-- Name: FUNCTION holdfast_commit(writer_id bigint, batch_number bigint, timeline bigint, now_ms bigint, databases integer[], locks_databases boolean, key_locks bigint[], last_changes integer[], deadlines_ms bigint[], kinds smallint[], conditions smallint[], keys bytea[], basis_versions bigint[], basis_ends bigint[], ends bigint[], versions bigint[], entries bytea[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.holdfast_commit(writer_id bigint, batch_number bigint, timeline bigint, now_ms bigint, databases integer[], locks_databases boolean, key_locks bigint[], last_changes integer[], deadlines_ms bigint[], kinds smallint[], conditions smallint[], keys bytea[], basis_versions bigint[], basis_ends bigint[], ends bigint[], versions bigint[], entries bytea[]) IS 'revision 7';


--
-- Name: holdfast_read(bytea[], bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.holdfast_read(keys bytea[], now_ms bigint) RETURNS TABLE(place integer, ends_at_ms bigint, version bigint, entry bytea)
    LANGUAGE plpgsql STABLE
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET enable_indexscan TO 'on'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    AS $$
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


SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: holdfast_entries; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.holdfast_entries (
    key bytea NOT NULL,
    ends_at_ms bigint NOT NULL,
    due_at_ms bigint,
    version bigint NOT NULL,
    entry bytea NOT NULL
)
WITH (fillfactor='70', autovacuum_vacuum_scale_factor='0.05');
ALTER TABLE ONLY public.holdfast_entries ALTER COLUMN entry SET STORAGE EXTERNAL;


--
-- Name: holdfast_format; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.holdfast_format (
    version integer NOT NULL
);


--
-- Name: holdfast_receipts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.holdfast_receipts (
    writer bigint NOT NULL,
    batch bigint NOT NULL,
    outcomes smallint[] NOT NULL,
    written_at timestamp with time zone NOT NULL
);


--
-- Data for Name: holdfast_entries; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.holdfast_entries (key, ends_at_ms, due_at_ms, version, entry) FROM stdin;
\\x00b120c506f624c543cfa9d2862a619d225fdcba9c8b6a60668f76f0b5aeed503b	1799473116312	1799473116312	7865917435870065426	\\x020000000000000000001b00fb1a27798007734596347c9ce1414864bbb7c65e7c5c07d02bb22a123396853b5a296d53b4ea58dba2a413304161678ebf0dbf14c1722667f834836d
\\x104a643626864c60a0d11724700df2d846c6fa4f5f8a764c97e1f2db6af9514d36	1799440716976	1799440716976	-1884102069664571827	\\x0100000000000000004d9e10692653dae5bcb4e83cb78c123ce17dc7f88463c2ec4d89c9ef5fc338fd2011bb0aee91475daa29afaea9f3370b72
\\x005ab9d7f11dc08156c8163aa3bbe1785a11310cd46e39747b70f05ff3d68d7e8a	1799474917999	1799473116988	2634500637870598355	\\x020000000000000000001d0083e45e66182114126d564ca02cf01a761ab583365ecd95ef0172b6a1fbd941fc7220a36bc7deb50a58dd3d4f7522cfad88d831ea97fd130ab1d27ec26fed1fbe
\\x00cbfb394c2a32768c925eebd94eed19107623c3a798b719900327dae966971156	1799474918042	1799473116995	4654465894202788009	\\x020000000000000000001c003fbb3b9c01f39c83466b4c2cdbc806a3761b784a029a44867c5729eca9c8200312fc9740e0b52a7674e6ed93128bc277b4c265b3c8d7d8c5f1a216dcb24f
\\x002757cb3cafc39af451abb2697be79b4ab61d63d74d85b0418629de8c26811b52	0	\N	-2369317438010828825	\\x0200000000000000000016007efbdc2d5a2d355a6bff056319a2d61f888916329635e7d739e3577e1edf84b4e000e99b23d552ab6081c8095a2ce7d271ee07a04420
\\x00a98bf96e9d80ab83969e2b03463fa0ebaa2f7e300fc08f7d7881089cd980f0cf	0	\N	-4286362519766151688	\\x0200000000000000000015007cd45db2f9cd308374f6578846de4b01776a7db2d2f84dca96ffc783c432b4e0005359dc572a3b64ff558ac3dfe45837bc
\\x00a663ef6ed517b78896a7f0b78d578e0d9a470a7c7cf344c9cb0dec06ae832d48	0	\N	-6695428311770275564	\\x02000000000000000000160045794d57fd605b987c047e8e5367ab629283e009d8cc14e1d6a16c0f15a3b5b4e000d9a821c6fbdd5b2cc94a1c3d4fc73f3150871141
\\x0032d32cd021a08bbb2d032fe7f6035413138a6522d82f5d10396c16fe4442ef8f	0	\N	-1999117744602818620	\\x020000000000000000001700dcc3a781a23b7469ae6ccd2431be782af95622765f1ed8c4d7c4c800b541e46db4e000831fc73966185f5864abbc550d023876a74e
\\x0030163935c002fc4e1200906c3d30a9c4956b4af9f6dcaef1eb4b1fcb8fba69e7	0	\N	5453750120421913969	\\x0200000000000000000114008b166d3434b5e042cf4e6d2a1b5f489de09f89b371f57dddd69caf4b5bb4e0002f38230e92bff70da03af90592437ec2c2f886b9476307d427693eb76e0296d2ace2ee3c2d9a479b
\\x00a702ceb437e84f953fb015c343a9ac457d3bf915b73ec4256aa9f6b348454e9c	0	\N	-7716015132805553097	\\x020000000000000000021300c0e04ee529967ea112406d0850a1f7eb92dc973724962f1e35eb9422b4e000adc3409a18cbc47cd02411e5b10a14d40187475d75e620e744f850c787db
\\x00e75baca2466b6805bdcfc52a12160ffaaf05677dd947c5b3019710d43ea18010	0	\N	4468935345689224106	\\x020000000000000000031400b6255585476c28c64cd018f49cc3a0e62f6e4769aa63fefb04d9043efcb4e000a3d21c8238587083e4a6019ac181c122d7bfa8198c1332f4f356063d125540bb3ffac3
\\x00c2eab774982e2d00c91581a824f6085aaf1db8d3f5e00814ec312b7ea27e424a	0	\N	-7093856694270927861	\\x020000000000000000001b00b906fd9c0671b5bfa1dafa5b54d53944dd18b900e6dbee206a54b60b5c74e2eb8e8d9d97b4e000a2fc317de1b904c9b30d28d516ab5ca36f5562
\\x10246e8e87b7e2eff14f154e2f55b2f13167736410a0b18f56fbf04213fc9f4074	1799440720123	1799440720123	-2095647024512608893	\\x0100000000000000008355526922c4eae2b2b4e83c5864fdc94286bc94ea8b9c43d6fababf13cc766933c6ba02a3a289725ebaf1a16fc70d23ec172401ba32940bb08d
\\x1023abd79b5878a1ccc95b4d0457ed3f0fe98f010a2885c7b3ce1436a6a0782564	1799437420112	1799437420112	-1809075734002899371	\\x0100000000000000005566fa6e34dfe4e68cb4e12c0399a5de9982fe16562ff1b5d6359844ddea1753f09689fffcee5be889684a2a9ffe450b37d439cfdb
\\x00c7165e26df532dfb7ecff3bdfb950646d6280702732fa51108b3e81b52fec917	0	\N	1284270725548157794	\\x020000000000000000001900c87b2a40b2fd19e9aea62670e10c00dac6281197280810c5f0622bbba76ba5d2112cb4e000e54b4705e789db78ae8fe3bda3c00e4e6ab85f5617
\\x10b4e4bdbb91cb4e0ea66f379dc5bef4e88f0768d4accba7ef1fc239a271ae1fb7	1799440720140	1799440720140	-5585455696617175637	\\x010000000000000000ab85730ea3797cb260b4e83c4849ca052d876e7d34aaa34ce0d6adb1f8efc88a1b8d857e25b53af13ffd2e75938380cb2b187b3d6b418a4b3417
\\x109a376832c334f7e5a5243d5a6dafbd9ecd619815680fc6b7a0422a799a86ad38	1799437420138	1799437420138	-7197287892199354699	\\x010000000000000000b5ce3c7fcb181e9c91b4e12c10fc52c946a55f5a12118576db5dbcb2702bd62e6f02b8425fb17600b9b151d4f669048969193859aa
\\x102836159f2cc48aa186576d25941b83a0e7bbca99cbc0300ed4a3320def0ef403	1799440720141	1799440720141	8557971743878641742	\\x0100000000000000004e78b77ff505c4765fb4e83ce3e6580d2fb6aca32d45fba6fc6f2021e0
\\x00d618981995c399cecb13dcead4d15bb3677680a93caa23975f6ef7c7f41b8379	0	\N	-1942932778317699367	\\x020000000000000000041400a74dfda778257549b824f18aff9a72f06571b730d926e9a5ee5009e514b4e00048f8d27b2e0c27816ac086c4bba6f419beb0fe2635151aef951ab06c0726dba9648b8ebfd2b18d79f2ff6d216e5eba7124b6a2cae5b1a539c759cabd0a634ff811323869fe0a6adcd1fa1fb7ca
\\x00b0abc90607ef5952d161089f4367d35058d26c5c8096f7a2d26f17224e00efe8	1799523507000	1799523507000	-7882781088444985913	\\x020000000000000000001a00f950321ee92129f8b1ba6e4bd89db9d36aa240bc3ac08f5a817ec7cd11655dbc9a92b8b4eda025b37e9e1a0d18e26fa7e61cf3b39b993f675a58
\\x00f101f71857d27f368629ce6ebe737c39a61419bd416eed00d57bf0b08176c503	1799523507000	1799523507000	-9077121093881353613	\\x0200000000000000000118000c58cd4244a9be1d0daf3f38e6825a1d8bab32116947faa3812b93e46405f01837b4eda00a2eb0c0d00b2743c1f90de8979ddf82830f29d1a77a36fd0fe1b2528b60
\\x1071e4186398bd33ed9087e9fc2f2c88e44bba0804ef28e01c5cabe949710f0977	1799437720340	1799437716840	-6695388089368509957	\\x010000000000000000fb01cfa3013415a3b2b4e2584539eac60eabcf259c6af4d50d2bd81d3f5f
\\x00c4a8216804325c40980094f3c341a0e96347067c76e346dc72dc1d835e444c36	1799523507000	1799523507000	629166138557617403	\\x020000000000000000041800e27051cefcbace64d4d6e5295fee40693e922750cbbf51bfe333747f1bebdb5b9db4eda0f8e16f456e6f9c63d6a5e6da0203a22c9d44fba8a9adc4d24e116d2cb615f8fd28
\\x01b023894cc157b50561430903a29747ed40b88ed4bd88e8a406b110ccec11d11c	0	\N	7701915804655382634	\\x02000000000000000000180085a1725223428bb75ad5d3a4223cd122330cf9425e6191036a70732a9eb3e26ad1b4e000d11ed270e03b70ab509cc3c8a8dab1975f2007bbced49b3406b96671a8
\\x1004d58d4370fed23a84a14ddb15b2be3db1df6822f384a225b3c362566bdd33e5	1799440720248	1799440720248	3237033491693637420	\\x0100000000000000002c0f7166cf40ec2cdcb4e83c5a0f8afc5ac2e80acd41186f3ebb5e579433efadbcbe6efd46848b47c9b3b87704901658f3a0bc1e8e890c50dc38
\\x10cc172f8ec8c88823c8e44ca8a28d5f9587a3f62b0891fc075c2ea049428ae836	1799440720249	1799440720249	-7017631351082650958	\\x010000000000000000b2f2129a775d9c9e4bb4e83c8e24ec4491f8e81325d69cbc5608921bf0e31ed0a5e8e7e4560358eab5b1ebcf04eb3d522067e8a74b376dd3bd29
\\x1079b32e15a2093ff55fafd9b65387e0281261083c4e14841995b4a5b481f9e9d0	1799437420212	1799437420212	5213658395967167252	\\x010000000000000000141bdb1fb0a25a48acb4e12c5d2eea5dddcc000f06b50bc1ea6174df7ddf0c5784db6b776b3272189d79e6cc27754cb5e019887655
\\x0f941eee2fc1e4f68aa23db5c4c4eac11c2610004bf417174926aa37fd4df20937	0	\N	8348521899945353305	\\x020000000000000000031600de2529ab46bce6c2ffa50b3eea7f2ae8c9956234ac3559e0cf856fe8db7324b4e00075e38276914d2e617be8bc1d50cb8816f0b77e7e53fa3aa370f6c4ae2c88a5c687864ded668e
\.


--
-- Data for Name: holdfast_format; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.holdfast_format (version) FROM stdin;
1
\.


--
-- Data for Name: holdfast_receipts; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.holdfast_receipts (writer, batch, outcomes, written_at) FROM stdin;
-7731646490942304256	1	{0,0}	2027-01-08 19:38:36.922983+00
5207850019100557312	0	{}	9999-01-01 00:00:00+00
2223237583031746577	29	{0}	2027-01-08 19:38:40.211445+00
2226052332798853137	30	{0}	2027-01-08 19:38:40.255679+00
5207927867327365137	32	{0}	2027-01-08 19:38:40.341598+00
\.


--
-- Name: holdfast_entries holdfast_entries_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.holdfast_entries
    ADD CONSTRAINT holdfast_entries_pkey PRIMARY KEY (key);


--
-- Name: holdfast_format holdfast_format_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.holdfast_format
    ADD CONSTRAINT holdfast_format_pkey PRIMARY KEY (version);


--
-- Name: holdfast_receipts holdfast_receipts_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.holdfast_receipts
    ADD CONSTRAINT holdfast_receipts_pkey PRIMARY KEY (writer);


--
-- Name: holdfast_entries_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX holdfast_entries_due ON public.holdfast_entries USING btree (due_at_ms) WHERE (due_at_ms IS NOT NULL);


--
-- Name: FUNCTION holdfast_commit(writer_id bigint, batch_number bigint, timeline bigint, now_ms bigint, databases integer[], locks_databases boolean, key_locks bigint[], last_changes integer[], deadlines_ms bigint[], kinds smallint[], conditions smallint[], keys bytea[], basis_versions bigint[], basis_ends bigint[], ends bigint[], versions bigint[], entries bytea[]); Type: ACL; Schema: public; Owner: -
--

REVOKE ALL ON FUNCTION public.holdfast_commit(writer_id bigint, batch_number bigint, timeline bigint, now_ms bigint, databases integer[], locks_databases boolean, key_locks bigint[], last_changes integer[], deadlines_ms bigint[], kinds smallint[], conditions smallint[], keys bytea[], basis_versions bigint[], basis_ends bigint[], ends bigint[], versions bigint[], entries bytea[]) FROM PUBLIC;


--
-- Name: FUNCTION holdfast_read(keys bytea[], now_ms bigint); Type: ACL; Schema: public; Owner: -
--

REVOKE ALL ON FUNCTION public.holdfast_read(keys bytea[], now_ms bigint) FROM PUBLIC;


--
-- PostgreSQL database dump complete
--

\unrestrict PWwaMQX6LGiAyyuZXcduUEdTMYFD96UtqKJfOiccLdRaLMbgcwSNO5IVgc8LEcB

