--
-- PostgreSQL database dump
--

\restrict dWdIyIwjeba55dzudgqaVv62NCyfATYOIXU4tpFnBlG7NJfpqtoZ7JbDQPCVSqD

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
\\x006523e69e0c4a5b39abb400534626695658f765837bd9010c6d136b4c77d58116	1799099270195	1799099270195	5417917725588471877	\\x020000000000000000014000b6f6acd3e7fcd9e9c799143ac8d075aebd4763338e8bf74bae56da101a8dbdb90a39abcec724a74ac1c333eb2699e0f496ef95882d4341947368490d5315da4a4540fe4f774f304bcfb4e001bbd849441ffce85df6e2172e8b4b490d3b2a5dc1bef618061900eab8a8cd
\\x00f2e695a252f653bc46b7e3592fde042788abbdd0195c27714c7d9bf0fac906f9	1799099270233	1799099270233	-1373915598645765831	\\x020000000000000000013000a4080827b695b71fff1df54e702823833fcbde908039101a9af5b2fa036a111ffbc9040fabe655cdf41b55b07c01f80b39d959d70adfeeecdbb4e0013f3cf07cb3b19095cb4886eb87ce2c42f976b94a87574195e9ef1873038f
\\x006e1599fffb8dd431b889552a48740787e7568cfd4f989fccd6addb2f38baf0ed	0	1800308870507	1097920305888917548	\\x020000000000000000014800188cf9c786d08e79aba38af34021e20c750fd88209f976551fd7e4f47330c471be90837093a54b0c20ef2bee19a0583303d7904935af33e063ec2f70170cb4c19e3a181460b34f8bcb6efc14b9d5cb5018b4e0008679caa870f9bd9f175a15b2a7f18658b1a4ea9321ba5f15a21ce55db88e5f03035e00fcaec5c942c73825bbdcf4d350074168eb45ab989f08a7a9f4031653b059ac7225e6bfd893f809b183a7aef2effbd728fbaac955b9d47b170352cc2bb7a88bb6299d47c9547557ad5e48e89163d1cbe5eed9e437ae4150fbcad07b1d0884bb38aa308f53bb191353cf231d04c86e194a9641a7a4b1b9d59e15997b34b9a2ac99489bfe05fe4b3e1870e976b2932e06b78a794b9a0e7e16091697a1d8907788d1deba1f0d94d3375d8e4c30552c11e3381910417b1e45ea1d16c6f883d74cbd97f272bf92ee769449e0731771afacb1420d1767cd809370a443631b943455f2839f3d855aad0efb822fee3eb23413995f46ba33bcc484f35c9fc802f813e165aec80244b6c61d98a9aca280febdf80ae893cca3fa85058c337b653388a87f215793e8cb0936d37996b0cefacad2c754b780064ce3b7c2025d8b6a58ac1fe2468f4335a4eb1e2c1759914170b2a653bc6be692689a9eae6c8887e5bbf53ba3af66b2200c1eaaf5bd80b2ee4e832c0314ec177bae634a51e5bd77f642bcd1878b9d69effc42ef4a74f9446444527af556ab4eec7e58cdeb84dbff9eba976e4dede8185228c7f4e13db0f409623f3cbd118c750b60d512af06c61ae8e8b46e475cbd848efdd25e3792d3aeaa42617bc65951b9b46a2b6099cda4b5d3242934656467293720158cf985155620f9b64a64f727b2f60541893d5d7a7a59528a5ca54249afdede10ad9210db3e5860f4596e6f7ca52b203f177133f78fadbd7fae9f0a05c18427362608a4762831e7e46b0f03e196f5e3801b60f6eeb23a30fe41ffd8105740cc4904764eee3ecef1775084087788e9aa813164a3b672da6a564a7757672fece8f1637e78ddfd56b650c8d618cade2d3e181d797c33fd143a6823da6c3ef189277b802b4c847381b1e4c2cae0c7cb17209297b88ed9a8098c8c485fa9c1d34f8de356379a92b5ea95a14279bc136d009840b89378add916452eb6982d2b60fe7f8bc18d000ae4a3641917dc61accfec903ef9fedab713482784aba0c8881a1f53550e8f25d3770955f72283501531f37fb0fd5f42ef7e6c4b158edb20699ba71abbcd9b35fc981c83ecc715d9d2a5aef93d6ddb77d1a64d4ddefc6d49ca50d9ec2403be6e3832a53c30c826e424350a772bb3c936b6a15894746f03b59282b9cefdf1473d95fc2842f6902927dc209bd09e627ca159bc845c7ebe89aefe6d473ceb7d5acd8e2a2916f589bd8cac1cd340eac67833731bcd8d79ca465e35b978bb682744a694187074465009e249bd8de1b8171347d7ab67f37ba43b193ed57568ece1b927e8226d963888018acb229566bf965dcee1606eedded6006f561878698dd0cbb26452e57eb0165f693d9b087fd54b162e15a0aba564a2729b9388fbbda678245650e0eccf95ba78ab80a7ad1bead8d48587cfefd5497ca554db02cf1fe7850ce2d7fb67ad05a43195c06471dff0cc8d27ae6e1bc26ab4bc3b6fadb542df67a8f523ffce82589278c7eda79463c51a1ccba0e1b42cab5291fb5bac406dd68a2f4c44116a793e4430ac51e09eac6ff5fbef8666de55a546154f9b1f113b6847837b06b33d22a6cf1f28102a5adab5eb55f66ac91218f009a8f40305f8418190723f212f2247de52e8fafa3e87522bbf6ea7d71bc7ff0da990849da17af997b3c53976ac7dd6da9d480029527b86b7e0eb1ed987ec99f7bc9905c17c3547a6a6c4e3a2513382773a97321004f9c735aabb97d277aee5e182f3ddae7d87a2650dcfa7f54977bd46dc5d78071acf8f7d49d88b21a0de7b6b8161993ab4156fe3cef40e5d231b392995090f542f3c0d621014de1831b3431c3addd4141c38dcd6a2557bbda82155015487c96a10b76be192e5f50fae72d03cad990f5b2ecbd92a72b9b934f5f851fdd3517e6691c7f1f0a145b07b33b2ecf29901377b
\\x00884af86040fff7a376dc8976a6330971d46d7bba3816fc566e84784ea196c159	0	1800309470482	7847712601847342895	\\x020000000000000000014800c6fbc30aab74a29962b648273151a6c0515b27244dc2eae17e16ab4b081d726186f907b20ab5fc647e4f601ab2597c6b573d1e804ae2e76cf4ee22001181aef66dad086ef5304bc5ffe6c26eb8ac27b2dab4e0004504bd192a0f99ef2deb661b1bc6e9b4ee573d0bbdf15ea8ca2bc2f5099503c9b70935dcc2fb16f3abfa8d0b921b2fe95554dbec62bd79bdff51f8c41724f7ebc20591d1a1e3655c7e2eaef1e229e7ffa25ea29b0c
\\x00f939a2d487e1bbb81759f9fa52643c9d307fc75af9d7db138b2e9fd2bc81990e	0	1800309470460	5249637528109911459	\\x02000000000000000001480071d66a0a05d681f8174c994d193f0012a5e691ef517e80e8dde14a21de32ed78b677b9d731e98b60ea670947988a7e44266d0e9157d22ece11b90f67abcfdaa6ef3112d8289b7433b1934dbee4a72c946eb4e000fb4385319c79a3f2c2b958c9745c80dc657923933d6a490265e397c4464f0a44dba1877c2a6165676cad1a3b4b281981a45dab43ef6259342b625db1f83170e51262c0815e7f73491a0124214a6e808d29ad607a807270e2f03361f4f5b373d2ac339a1bf6c4c14afe9878a4f89dfd080bfe763d8f112d683c2e2bd26fd55b3d0a6622c6b8c895725347489940252c63e1669b00eb163b8c4080f2addde827ac79a27c7d5e33d845ec516f577830763a6cb47be5f7fbd8081a111af79f562cd98ce63ac1f94e918f0bb1705f61b70d5aebfe74e943530283d850671a47311adcc8acb4ebf68e3ae93c2f36dbbde6e654825c4d1264d38f18569d95ff1dae99e46113f2555521877e8c5f55c020dbdc530a7b7d29df6edb6b798bc801d121838710b0bb3b6d12888561985faf1362e82f4dd09cf5be1accbc514daefaeb4405eb1fa522317f5f9ca394a83158dbd964f924bc6626dd246b492297d4b5c5fc588b0a46b84cc1064e32389e2f30be3c4fbdd1c8a8c1731cff7c4b22b91bac541e3634fef31db581f9b97d79d2c3e030141ae7afec7ce323d82d65a9a62045f0333b357e7ac5b8d178fd649b20ba9041ca3b58a2bc42743848b94000e274e226b3188190740d0ebe00051bf706e3c6a83968556eca8c2397d462c4cca284c108b1e7e6adb2caab51d7c946b3c11e30c8d07aa5ae3d6164ec950bbdde1c6f19fa434646d6ee02fda615dda73b320783de4b3d35516eb815158471cc5521520902636a4735a083332817b91fa56a65e49af89a63f7619291342647afc81fc49a4157e960acfcb14c2189aa344997a05681ef79972559c825057064f1cb0f6f82e31178b31e05388fad22723d35fa20cf7ebb0e6d2ea4d22b829207223bdf242cfa3c054b0bcd8a5e76775c8439a55f888ebf5c6749cc186fbf80e687d4ce4178a9cd9b2499abdd26c2a4d28d3c70
\\x1071e4186398bd33ed9087e9fc2f2c88e44bba0804ef28e01c5cabe949710f0977	1799099877139	1799099868775	5139314368185101742	\\x010000000000000000aeedbb48308352472db4e2588dac1395582866b49f6af7d79125e9cd8ffb
\\x005a993718cd7888352f4736827131606dd5e4cb12eb0bdcffceb948933be06115	0	1800308870520	-1973028428155823772	\\x020000000000000000014800808ea65bec40151802ee4d3d4b34698e6d60a71dd44713d0dcbb9533daf65894c62e5e56cc262f1da860335b237b9a32f785f111d3284fb2665c9d6fa5e8357bd67543ad8ef4cedd9fe763733c954ae33bb4e00014b7803fd32834bdf90bb20f55aa9e5e4a084cb10fe8c82b4e350065057ec4310d644a3c2c221d52028f1d3127a7e6ab6a8d1567f0372c4c30ad36b678cac8722dffef47b4918ce308ff973ca1124d010318aea3fc8323008182d05b9320c2dbc1044e7779fc254f6fe7c79d2dfb0ae9ba7033c402e01d1a786a643d9ba499ca7969d2acb18d215b6b92026549c42f9b522629d5372347df9bdb8ab8726c10aa09b23509d8de680c98c8718029b72aa07a5f300003d01c4c4c0d251775adb62fbc06cc826191dbd85b16a62b1daf9bac10dd8e02cb0ea102dee347b16bf265eb03ad46dd83bf0f7970525dde6a1d914e07cd1dc75e72e814981d0e3379f679df22da2aa99c4df93a31c324b91e03805002846580b49d27e8116c6a5f7ecacad383c56033e3fab5149b5e1b9d7095a7a7c0bdaa66d127930aca98ee12c297763195bbf84f88638b49c72b0aa704a17b279b74292557ee8f9a4b63f33f2f0edc571dbbf7c28d14c9e0ab3d01854df24ae3c64827eaee6bb4b60022ce3fd54f00abfe509958c2ac16f50537b998b00242acf43a3f601869019aef05cb1e9c21829ae500942edcea5075e21356f9039d155dbe9033384be4276291e8d8c079817f6ed6177bafdef024d5ae13fc9cc26889a1293fad090a382e6613b38682d88c84570448fc5aa86505914a26c9135ef44cd5189414648e7b0452ab01bd6a63f95c536b05f423ddb1cd69810a6b1dce10a566479a28237300ea65c665aa7ac5f50205fe827561c23dc7e01ea88ed2e0cf7ec91ec046e387c2444b7360b2b088d74619f0e789e5b594e498a0811c92104d35c7bca92aec4e0f60e27c26ba16f381d2f9b53e3ad4caabd831935f60af211d394b66cd9bc02dc27c88f59e1273c1506daa9753c564a1a72f49e862e22cbc72a1a73d4a6dce739e8f5c8422ab4e3204949bd71eb53b1c579e7ed45fcaf8ba574346f42387c3f1692f4d9a23905d3e07a3266549719874e25fc4497720f29007416ef22550658943ea7f215a94699d74518d6a8f4a3f5017d4e533a0912089b55f50b756e5e6fd7ba2c2d62454b597309af96fe9406b273a0acec1f3cdcaa403b12cad580d9d9ca963901384ef3857f1e5523b5f1726b6520a93597f35b36698512f3d7453ee01c074678a1e1be66985ec5fb2ec39a4fdedc12a94652593fdef3a801dc123ae1a82df5a0b9b4d4119a4d5342e94265784e665226a9a386cf146123ead3c8882d62395ae18866248f73f50f47ebbd5a72ba2c4f0a8b01c443a479c390c0cd5eb4d56ecb1d2f76fb60a9dc3d8945a109505b8399f99becc73edb7853d7e29389aa445f39bb6151dab464747c8ff5a37e39af020e90fb31d8a2ba4203f2a5bb891c96b435192f69a4f6396f8ab17f8dc0db4b3e9ddefb4f3e1ee2ffa6253cd72d87438810b183d4cc4532561b4bcefd1faa30443393f0329258975bf5a1dba43ab3c5ccfde1c60959dff3c1c6208f917b2e4c3f13eef
\\x009c1a7115a4c015e4ce521b3b270d9698b485fba14d3509985370c662ffcc333b	0	1799100469536	1877567800765964087	\\x020000000000000000013400526b577518da4056da05d154acdd3431425e6e23128d1882304c3f1dbdda9aaa627d07d46f4c43b39842037ae1582bcc1fc49ce71fe869bd464e6a6f22b4e000d17f80e59ec1363937bd3ff4377cf39d52c1b7ecf052c97d858d57d80bfa239d3abacd0cfdc03fe78a65bf08da26f6dcaf985cf2976d6f8465e0db7c1abfb6a0752b6ff041de09843a5d72f99eb3d83b0f77a71d1177b669bd53b282766f12cf87901b674814af387b9c972fcb45c460c69f3243b426bd2e7b93b4c0043986257ef3829093c67f7c368214a661129f24e9a067f67b
\\x00dc6acae508d26ef7498c60feaf4ccff2530007a3df51c9f8ce42bf6784e04229	0	1799100469532	-8457122519677765188	\\x020000000000000000013400ef93737aff839f1a2a3f7e4335e31026ff8db25d1ab7686b99c35ad9224e6679bf93607a1e5e854205edae4e87da069ad3554966b78ed56d24b7dd1062b4e00082ccd4b7d44d168f7ae15ec90b242f84a85c4c0685fafc3b06cab8d8d4c479d3a23b53190f84b027a490a7c666647389408aa6761d7507c797442220c2ad22989574b59877517d12f90f10f95e04ce7679141d87c1986a704f7213b39f6625b575eb43e053f53ec63e93f0d1ce0a94743b999b7274c6c60b57120ee83f8d20301f27900790a79b1a457c2413fa1f1ce7147ab8ae5e68618a79fc6bfce4099a3dd9837e
\\x109c8291cdcc8d95e36867d3d85e30a08785c90bbc1f327650cb73923b89f4cb82	0	\N	-5418923291126978376	\\x010000000000000000b8284937fa1dccb491b4e0003bccf4ab15e385d9c04a3e475e912a74e62c805d34abdf1ecac811bbc8415856
\\x0032d32cd021a08bbb2d032fe7f6035413138a6522d82f5d10396c16fe4442ef8f	0	\N	-172158316061132775	\\x020000000000000000001700dcc3a781a23b7469ae6ccd2431be782af95622765f1ed819f80b76ec5e9cfddcb4e000c24cf2786bb01f0287aa71ac8111edad6b4e
\\x10d783666609cc545a95800fdf1a2928c06d8c70d1cbcccf199365ca343c2a4827	1799099872043	1799099872043	361411053229927685	\\x010000000000000000056dab2570fd0305efb4e258a8db3f183dec57063d3765dbea61eee8e58f159834780c626424e75f9d4419854b9e365c1820872e63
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
-2867166508443519400	6	{0}	2027-01-04 21:47:49.49502+00
638629380658060573	16	{0}	2027-01-04 21:47:49.548015+00
5207953415090494749	25	{0}	2027-01-04 21:47:57.143421+00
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

\unrestrict dWdIyIwjeba55dzudgqaVv62NCyfATYOIXU4tpFnBlG7NJfpqtoZ7JbDQPCVSqD

