# shellcheck shell=bash disable=SC2016,SC2153,SC2154
set -o pipefail
export LC_ALL=C PGHOST=/tmp PGUSER=postgres PGDATABASE=postgres PGTARGETSESSIONATTRS=primary
export PGOPTIONS='-c statement_timeout=0 -c default_transaction_read_only=off -c role=none -c client_min_messages=warning'
own="nspname !~ '^pg_' AND nspname != 'information_schema'"
closed="FROM pg_database WHERE NOT datallowconn AND datconnlimit != -2 AND datname != 'template0'"

# The details of an error would quote data.
sql() { psql -XqAt -v ON_ERROR_STOP=1 -v VERBOSITY=terse "$@"; }

dump() { pg_dumpall; }

gaps() {
    sql -c "SELECT format('pg_dumpall skips the database %I, which allows no connections. Run: ALTER DATABASE %1\$I ALLOW_CONNECTIONS true', datname) $closed"
}

# Runs the statements of its input in every database that a dump has.
in_each() {
    local statements name
    statements=$(cat)
    sql -c 'SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit != -2' | while IFS= read -r name; do
        PGDATABASE=$name sql <<<"$statements" || return
    done
}

contents() {
    obstacle=$(sql -c "SELECT format('subscription %I would stop the restore halfway: disable it first', subname) FROM pg_subscription WHERE subenabled
        UNION ALL SELECT format('prepared transaction %L would stop the restore halfway: end it first', gid) FROM pg_prepared_xacts
        UNION ALL SELECT format('replication slot %I would stop the restore halfway: drop it first', slot_name)
            FROM pg_replication_slots WHERE active AND slot_type = 'logical' LIMIT 1")
    [[ -z $obstacle ]] || die "the $obstacle"
    in_each <<<"SELECT format('%s %s.%s', kind, current_database(), name) FROM (
        SELECT 'relation', relname::text FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE $own AND relkind != 'i'
        UNION ALL SELECT 'function', proname FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace WHERE $own
        UNION ALL SELECT 'type', typname FROM pg_type JOIN pg_namespace n ON n.oid = typnamespace WHERE $own AND typtype IN ('d', 'e')
        UNION ALL SELECT 'large object', oid::text FROM pg_largeobject_metadata) AS found (kind, name) LIMIT 3"
}

# The dump creates every database but postgres and template1. One that allows no connections stays: no backup has it.
empty() {
    in_each <<'END'
SELECT format('DROP EVENT TRIGGER %I', evtname) FROM pg_event_trigger t
    WHERE NOT EXISTS (SELECT FROM pg_depend WHERE classid = t.tableoid AND objid = t.oid AND deptype = 'e') \gexec
SELECT format('ALTER SUBSCRIPTION %I SET (slot_name = NONE)', subname), format('DROP SUBSCRIPTION %I', subname)
    FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database() \gexec
END
    sql <<'END'
SELECT CASE WHEN datistemplate THEN format('ALTER DATABASE %I IS_TEMPLATE false', datname) END, format('DROP DATABASE %I WITH (FORCE)', datname)
    FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1') AND (datallowconn OR datconnlimit = -2) \gexec
SELECT 'CREATE DATABASE template1 TEMPLATE template0 IS_TEMPLATE true' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'template1') \gexec
END
    # What initdb has created has an OID below 16384.
    in_each <<END
SELECT format('DROP EXTENSION IF EXISTS %I CASCADE', extname) FROM pg_extension WHERE extname != 'plpgsql' \gexec
SELECT format('DROP SCHEMA IF EXISTS %I CASCADE', nspname) FROM pg_namespace WHERE $own \gexec
SELECT format('DROP %s IF EXISTS %s CASCADE', replace(type, '-', ' '), identity) FROM (
    SELECT tableoid, oid FROM pg_publication UNION ALL SELECT tableoid, oid FROM pg_foreign_data_wrapper UNION ALL SELECT tableoid, oid FROM pg_cast
    UNION ALL SELECT tableoid, oid FROM pg_am UNION ALL SELECT tableoid, oid FROM pg_language WHERE lanname != 'plpgsql'
) AS found (catalog, id), pg_identify_object(catalog, id, 0) WHERE id >= 16384 \gexec
SELECT count(lo_unlink(oid)) FROM pg_largeobject_metadata;
CREATE SCHEMA public AUTHORIZATION pg_database_owner;
GRANT USAGE ON SCHEMA public TO PUBLIC;
COMMENT ON SCHEMA public IS 'standard public schema';
END
}

# The start of an awk program for a dump. Texts and functions can have any line, so it tells what each line is `part` of:
# a row, a quoted text, or code. `kind` is the type of the object whose heading the line is.
reader='
{ part = copying ? "row" : quote != "" ? "text" : "code"; kind = "" }
part == "row" && $0 == "\\." { copying = 0; part = "text" }
part == "code" && /^COPY / { copy = 1 }
part == "code" && /^-- (Data for )?Name: / && match($0, /; Type: [A-Z ]+; Schema: /) { kind = substr($0, RSTART + 8, RLENGTH - 18) }
part == "code" && /^-- Database ".*" dump$/ { kind = "SECTION"; database = substr($0, 14, length($0) - 19) }
part == "text" || part == "code" && !/^\\/ {
    for (rest = $0; rest != "";) {
        if (quote != "") {
            if (!(at = index(rest, quote))) break
            rest = substr(rest, at + length(quote)); quote = ""
        } else {
            if (!match(rest, /["\047]|--|\$[A-Z_]*\$/) || substr(rest, RSTART, 2) == "--") break
            quote = substr(rest, RSTART, RLENGTH); rest = substr(rest, RSTART + RLENGTH)
        }
    }
    if (copy && quote == "") { copy = 0; copying = 1 }
}'

# Counts the objects and rows of a dump. It leaves out the headings that depend on the release, or on the order of creation.
inventory() {
    awk "$reader"'
        part == "row" { rows[name]++; next }
        kind == "SECTION" { print 1, "database " database; next }
        kind != "" { name = $0; sub(/^[^:]*: /, "", name); sub(/; Owner: .*/, "", name); sub(/; Type: [A-Z ]+; Schema: /, " in " database ".", name); sub(/\.-$/, "", name) }
        kind != "" && kind !~ /ACL|BLOB|COMMENT|DATABASE|DEFAULT|CHECK|RULE|SHELL/ && name !~ /^public in/ && !seen[kind, name]++ { print 1, tolower(kind), name }
        part == "code" && /^SELECT pg_catalog.lo_open/ { print 1, "large objects in " database }
        part == "code" && /^CREATE ROLE / { print 1, "role " substr($0, 13, length($0) - 13) }
        END { for (name in rows) printf "%.0f rows of %s\n", rows[name], name }'
}

# A dump loads with an empty search_path, so a constraint, index or view fails if its function omits a schema. During the
# load, such functions get a path: that of the database, their own schema, then the others. Its last entry marks them.
export lend_paths="DO \$\$ DECLARE change text; BEGIN FOR change IN
    SELECT format('ALTER FUNCTION %s SET search_path = %s', p.oid::regprocedure, concat_ws(', ',
        (SELECT nullif(nullif(reset_val, ''), '\"\"') FROM pg_settings WHERE name = 'search_path'), pronamespace::regnamespace,
        (SELECT string_agg(quote_ident(nspname), ', ' ORDER BY nspname) FROM (SELECT nspname FROM pg_namespace WHERE $own LIMIT 100) AS others), 'hacc_restore'))
    FROM pg_proc p JOIN pg_language l ON l.oid = prolang WHERE p.oid >= 16384 AND prokind = 'f' AND lanname NOT IN ('c', 'internal')
        AND NOT EXISTS (SELECT FROM unnest(proconfig) setting WHERE setting ~ '^search_path=')
    LOOP EXECUTE change; END LOOP; END \$\$;"
# As a replica, the session fires no event triggers.
export return_paths="ANALYZE; SET session_replication_role = replica; DO \$\$ DECLARE name regprocedure; BEGIN FOR name IN
    SELECT oid FROM pg_proc, unnest(proconfig) setting WHERE setting ~ '^search_path=.*hacc_restore\$'
    LOOP EXECUTE format('ALTER FUNCTION %s RESET search_path', name); END LOOP; END \$\$;"

# Prints the roles whose rights may have been narrowed since the backup, and how a dump defines them now.
# A new cluster has no such role: it has no data, and only the roles of the topology.
kept_roles() {
    local signs
    signs=$(contents)
    signs+=$(sql -v name="$DATABASE" <<<"SELECT rolname FROM pg_roles WHERE rolname !~ '^pg_' AND rolname NOT IN ('postgres', 'replicator', :'name')
        AND shobj_description(oid, 'pg_authid') IS DISTINCT FROM 'Managed by hacc'")
    [[ $signs ]] || return 0
    sql -c "SELECT 'kept PUBLIC' UNION ALL SELECT format('kept %I', rolname) FROM pg_roles UNION ALL SELECT format('superuser %I', rolname) FROM pg_roles WHERE rolsuper"
    pg_dumpall --globals-only --no-role-passwords | sed 's/^/line /'
}

# For `run_dump`: leaves out what the dump says about those roles outside of its databases.
keep_rights='
function is_kept(name) { return ("kept " name) in exists }
function name_behind(words) {
    if (!match($0, "^([^\"]|\"[^\"]*\")* " words " ")) return ""
    rest = substr($0, RLENGTH + 1)
    return match(rest, /^(("[^"]*")+|[A-Za-z0-9_]+)/) ? substr(rest, 1, RLENGTH) : ""
}
function leave_out(what) { skips = 1; if (what != "" && !(("line " $0) in exists)) print "note the role " role " " kept " " what }
function other_attributes(saved,    other, one) {
    if (sub(/ PASSWORD \047[^\047]*\047/, "", saved) && !(("password " role) in exists)) other = " PASSWORD"
    for (; match(saved, / (CONNECTION LIMIT [0-9-]+|VALID UNTIL \047[^\047]*\047|[A-Z]+)/); saved = substr(saved, RSTART + RLENGTH)) {
        one = substr(saved, RSTART, RLENGTH)
        if (!index(attributes[role], one " ")) other = other one
    }
    return substr(other, 2)
}
database == "" && /^(ALTER|COMMENT ON) ROLE / && is_kept(role = name_after(" ROLE ")) {
    # The value of a setting can be a secret.
    split(rest = substr($0, RSTART + RLENGTH), word, " ")
    leave_out(word[1] == "WITH" ? other_attributes(substr(rest, 6)) : word[1] == "IS" ? "its comment" : word[2] ~ /^"?hacc\./ ? "" : "the setting " word[2])
    next
}
database == "" && /^GRANT / && is_kept(role = name_behind("TO")) { leave_out($0); next }
# A grantor may have lost the right to grant.
database == "" && /^GRANT / && is_kept(role = name_behind("GRANTED BY")) { $0 = substr($0, 1, length($0) - length(" GRANTED BY " role ";")) ";" }
database == "" && /^SET SESSION AUTHORIZATION / && is_kept(name_behind("AUTHORIZATION")) { next }
# Only a superuser can own these.
/^ALTER (EVENT TRIGGER|FOREIGN DATA WRAPPER) / && is_kept(role = name_behind("OWNER TO")) && !(("superuser " role) in exists) { leave_out($0); next }'

# A row for each privilege in a database, and at least one for each object and column. Default privileges count as those
# of their schema, or else of their role.
privileges="WITH objects AS (
    SELECT kind || ' ' || identity AS name, catalog, id, owner, coalesce(acl, acldefault(letter::\"char\", owner)) AS acl FROM (
        SELECT 'DATABASE', 'd', tableoid, oid, datdba, datacl FROM pg_database WHERE datname = current_database()
        UNION ALL SELECT 'SCHEMA', 'n', tableoid, oid, nspowner, nspacl FROM pg_namespace
        UNION ALL SELECT 'TABLE', CASE relkind WHEN 'S' THEN 's' ELSE 'r' END, tableoid, oid, relowner, relacl FROM pg_class
            WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence != 't'
        UNION ALL SELECT 'ROUTINE', 'f', tableoid, oid, proowner, proacl FROM pg_proc
        UNION ALL SELECT 'TYPE', 'T', tableoid, oid, typowner, typacl FROM pg_type
            WHERE typarray != 0 AND NOT EXISTS (SELECT FROM pg_class WHERE oid = typrelid AND relkind != 'c')
        UNION ALL SELECT 'LANGUAGE', 'l', tableoid, oid, lanowner, lanacl FROM pg_language
        UNION ALL SELECT 'FOREIGN DATA WRAPPER', 'F', tableoid, oid, fdwowner, fdwacl FROM pg_foreign_data_wrapper
        UNION ALL SELECT 'FOREIGN SERVER', 'S', tableoid, oid, srvowner, srvacl FROM pg_foreign_server
        UNION ALL SELECT 'LARGE OBJECT', 'L', 'pg_largeobject'::regclass, oid, lomowner, lomacl FROM pg_largeobject_metadata
        UNION ALL SELECT kind, NULL, catalog, id, owner, NULL FROM (
            SELECT 'OPERATOR', tableoid, oid, oprowner FROM pg_operator UNION ALL SELECT 'OPERATOR CLASS', tableoid, oid, opcowner FROM pg_opclass
            UNION ALL SELECT 'OPERATOR FAMILY', tableoid, oid, opfowner FROM pg_opfamily UNION ALL SELECT 'COLLATION', tableoid, oid, collowner FROM pg_collation
            UNION ALL SELECT 'CONVERSION', tableoid, oid, conowner FROM pg_conversion UNION ALL SELECT 'STATISTICS', tableoid, oid, stxowner FROM pg_statistic_ext
            UNION ALL SELECT 'TEXT SEARCH CONFIGURATION', tableoid, oid, cfgowner FROM pg_ts_config UNION ALL SELECT 'PUBLICATION', tableoid, oid, pubowner FROM pg_publication
            UNION ALL SELECT 'TEXT SEARCH DICTIONARY', tableoid, oid, dictowner FROM pg_ts_dict
        ) AS only_owned (kind, catalog, id, owner) WHERE id >= 16384
    ) AS found (kind, letter, catalog, id, owner, acl), pg_identify_object(catalog, id, 0)
), future (letter, target) AS (VALUES ('r', 'TABLES'), ('S', 'SEQUENCES'), ('f', 'FUNCTIONS'), ('T', 'TYPES'), ('n', 'SCHEMAS'), ('L', 'LARGE OBJECTS'))
SELECT object, part, scope, target, owner, grantor, grantee, privilege FROM (
    SELECT name, '', '', name, owner, acl FROM objects
    UNION ALL SELECT name, format(' (%I)', attname), '', name, owner, attacl FROM objects
        JOIN pg_attribute ON catalog = 'pg_class'::regclass AND attrelid = id AND NOT attisdropped AND (attnum > 0 OR attacl IS NOT NULL)
    UNION ALL SELECT name, '', format('ALTER DEFAULT PRIVILEGES FOR ROLE %s IN %s ', defaclrole::regrole, name), target, NULL, defaclacl FROM objects
        JOIN pg_default_acl ON catalog = 'pg_namespace'::regclass AND defaclnamespace = id JOIN future ON letter = defaclobjtype::text
    UNION ALL SELECT 'ROLE ' || rolname, '', format('ALTER DEFAULT PRIVILEGES FOR ROLE %I ', rolname), target, NULL,
        coalesce(defaclacl, acldefault(replace(letter, 'S', 's')::\"char\", r.oid)) FROM pg_roles r CROSS JOIN future
        LEFT JOIN pg_default_acl ON defaclrole = r.oid AND defaclnamespace = 0 AND letter = defaclobjtype::text
) AS lists (object, part, scope, target, owner, acl) LEFT JOIN LATERAL (
    SELECT grantor, grantee, unnest(ARRAY[privilege_type, CASE WHEN is_grantable THEN 'GRANT OPTION FOR ' || privilege_type END])
    FROM aclexplode(acl) WHERE grantee NOT IN (SELECT oid FROM pg_roles WHERE rolsuper)
) AS held (grantor, grantee, privilege) ON privilege IS NOT NULL"
# The statements that limit the rows of each table, and the address and logins of each foreign server. An empty name stands for the object itself.
guards="SELECT 'TABLE' AS kind, oid::regclass::text AS object, '' AS name, false AS widens,
    format('ALTER TABLE %s ENABLE ROW LEVEL SECURITY%s', oid::regclass, CASE WHEN relforcerowsecurity THEN ', FORCE ROW LEVEL SECURITY' END) AS statement
    FROM pg_class WHERE relrowsecurity AND relpersistence != 't'
UNION ALL SELECT 'TABLE', object, quote_ident(policyname), permissive = 'PERMISSIVE', format('CREATE POLICY %I ON %s AS %s FOR %s TO %s%s%s', policyname, object,
    permissive, cmd, (SELECT string_agg(quote_ident(role), ', ') FROM unnest(roles) AS role), ' USING (' || qual || ')', ' WITH CHECK (' || with_check || ')')
    FROM pg_policies, format('%I.%I', schemaname, tablename) AS object
UNION ALL SELECT 'SERVER', quote_ident(srvname), '', false,
    format('UPDATE pg_foreign_server SET srvoptions = %L WHERE srvname = %L', srvoptions, srvname) FROM pg_foreign_server
UNION ALL SELECT 'SERVER', quote_ident(srvname), quote_ident(usename), true, format('CREATE USER MAPPING FOR %I SERVER %I%s', usename, srvname,
    (SELECT ' OPTIONS (' || string_agg(format('%I %L', option_name, option_value), ', ') || ')' FROM pg_options_to_table(umoptions))) FROM pg_user_mappings"
# For psql's shell: the files with those rows of its database. A load drops no role, so their numbers stay valid.
export work
privileges_file='"$work/privileges $(echo "$PGDATABASE" | md5sum)"' guards_file=${privileges_file/privileges/guards}
plain_session="SET search_path = pg_catalog; SET client_encoding = UTF8; SET session_replication_role = replica; SET jit = off;"

save_privileges() {
    in_each <<<"$plain_session
\\copy (${privileges//$'\n'/ }) TO PROGRAM 'cat >$privileges_file'
\\copy (${guards//$'\n'/ }) TO PROGRAM 'cat >$guards_file'"
}

# Tables that had row security before the load, and foreign servers, get their present policies, options and user mappings back.
# Saved policies stay only if they restrict. If one of a table does not fit its saved columns, none admits a row.
keep_guards() {
    in_each <<SQL
$plain_session
CREATE TEMP VIEW loaded AS $guards;
CREATE TEMP TABLE present (LIKE loaded);
\copy present FROM PROGRAM '[ ! -e $guards_file ] || cat $guards_file'
DELETE FROM present WHERE (kind, object) NOT IN (SELECT kind, object FROM present WHERE name = '')
    OR CASE kind WHEN 'TABLE' THEN to_regclass(object) IS NULL ELSE object NOT IN (SELECT object FROM loaded WHERE kind = 'SERVER') END;
CREATE TEMP TABLE saved AS SELECT * FROM loaded WHERE (kind, object) IN (SELECT kind, object FROM present);
CREATE INDEX ON present (kind, object);
CREATE INDEX ON saved (kind, object);
CREATE FUNCTION pg_temp.put_back(its_kind text, its_name text) RETURNS text LANGUAGE plpgsql AS \$\$
DECLARE change text; what text := CASE its_kind WHEN 'TABLE' THEN 'policies' ELSE 'options and user mappings' END;
BEGIN
    FOR change IN SELECT format(CASE kind WHEN 'TABLE' THEN 'DROP POLICY %s ON %s' ELSE 'DROP USER MAPPING FOR %s SERVER %s' END, name, object) FROM saved s
        WHERE (kind, object) = (its_kind, its_name) AND name != '' AND (widens OR EXISTS (SELECT FROM present p WHERE (p.kind, p.object, p.name) = (s.kind, s.object, s.name)))
        UNION ALL SELECT statement FROM present WHERE (kind, object, name) = (its_kind, its_name, '') AND statement IS NOT NULL
    LOOP EXECUTE change; END LOOP;
    BEGIN
        FOR change IN SELECT statement FROM present WHERE (kind, object) = (its_kind, its_name) AND name != '' LOOP EXECUTE change; END LOOP;
    -- The message can quote a password.
    EXCEPTION WHEN OTHERS THEN RETURN format('is closed, because its present %s do not fit the backup (SQLSTATE %s): create them again', what, SQLSTATE);
    END;
    RETURN format('keeps its present %s. --old-logins loads the saved ones', what);
END \$\$;
SELECT translate(format('note the %s %s in %I %s', lower(kind), object, current_database(), pg_temp.put_back(kind, object)), E'\n', ' ')
    FROM (SELECT DISTINCT kind, object FROM ((TABLE present EXCEPT TABLE saved) UNION ALL (TABLE saved EXCEPT TABLE present)) AS differing) AS objects;
SQL
}

# Each object that existed before the load gets the owner that it had then, and loses the privileges that it lacked.
keep_revoked() {
    in_each <<END
$plain_session
CREATE TEMP VIEW loaded AS $privileges;
CREATE TEMP TABLE present (LIKE loaded);
\copy present FROM PROGRAM '[ ! -e $privileges_file ] || cat $privileges_file'
ANALYZE present;
CREATE TEMP VIEW excess AS SELECT *, format('%sREVOKE %s%s ON %s FROM %s CASCADE', scope, privilege, part, target, role) AS change
    FROM loaded l, coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC') AS role
    WHERE privilege IS NOT NULL AND (object, part) IN (SELECT object, part FROM present) AND NOT EXISTS (SELECT FROM present p
        WHERE (p.object, p.scope, p.target, p.grantee, p.privilege) = (l.object, l.scope, l.target, l.grantee, l.privilege) AND p.part IN ('', l.part));
SELECT translate(format('note the role %s $kept %s in %I', role, min(format('%sGRANT %s%s ON %s', scope, privilege, part, target)), current_database()), E'\n', ' ')
    || CASE WHEN count(*) > 1 THEN format(', and %s more', count(*) - 1) ELSE '' END FROM excess GROUP BY role;
-- A statement can fail because an earlier one has done its work. The last query decides.
\unset ON_ERROR_STOP
-- A superuser revokes only what the owner has granted.
SELECT format('SET LOCAL ROLE %s; %s', grantor::regrole, change) FROM excess WHERE grantor != owner \gexec
SELECT DISTINCT format('ALTER %s OWNER TO %s', regexp_replace(object, '^FOREIGN SERVER', 'SERVER'), p.owner::regrole)
    FROM (SELECT DISTINCT object, owner FROM loaded) l JOIN (SELECT DISTINCT object, owner FROM present) p USING (object) WHERE l.owner != p.owner ORDER BY 1 \gexec
SELECT change FROM excess \gexec
\set ON_ERROR_STOP on
-- With LIMIT, the planner would compare each row with all others.
SELECT min(format('ERROR:  a revoked privilege has returned in %I. Run there, as %s: %s', current_database(), grantor::regrole, change)) FROM excess;
END
}

# Gives each database to a psql of its own, so that an error in one spares the others.
run_dump() {
    awk -v locked="$locked" -v kept="$kept" -v limits="$work/limits" '
        BEGIN { psql = "psql -Xq -v ON_ERROR_STOP=1 -v VERBOSITY=terse >/dev/null || echo \"ERROR:  psql has stopped\" >&2; cat >/dev/null" }
        FILENAME == ARGV[1] && /^line ALTER ROLE / && (role = name_after(" ROLE ")) != "" && substr($0, RSTART + RLENGTH, 5) == " WITH" {
            attributes[role] = substr($0, RSTART + RLENGTH); sub(/;$/, " ", attributes[role])
        }
        FILENAME == ARGV[1] { exists[$0]; next }
        function lacks(space) { return !(("tablespace " space) in exists) }
        function name_after(words) { return match($0, words "((\"[^\"]*\")+|[a-z0-9_]+)") ? substr($0, RSTART + length(words), RLENGTH - length(words)) : "" }
        '"$reader"'
        part != "code" { if (!skips) print | psql; next }
        { skips = 0 }
        kind == "SECTION" { close(psql); has_tables = 0 }
        /^\\restrict / { key = $2 }
        '"$keep_rights"'
        # Existing roles keep their passwords. With an old one, replication would stop, and with it all commits.
        /^(CREATE|ALTER) ROLE / && ("role " name_after(" ROLE ")) in exists { skips = /^CREATE/ }
        /^ALTER ROLE / && ("password " name_after(" ROLE ")) in exists { sub(/ PASSWORD \047[^\047]*\047/, "") }
        /^ALTER ROLE / && ENVIRON["HACC_OLD_LOGINS"] == "" && sub(/ PASSWORD \047[^\047]*\047/, "") { print "note the user " name_after(" ROLE ") " " locked }
        # A replica that lacks the folder of a new tablespace would crash.
        /^(CREATE|ALTER|(COMMENT|GRANT|REVOKE|SECURITY LABEL)[^"]* ON) TABLESPACE / {
            skips = lacks(space = name_after(" TABLESPACE "))
            if (skips && /^CREATE/) print "note the server has no tablespace " space ": its objects are in the default one"
            if (/^CREATE/) skips = 1
        }
        /^SET default_tablespace = / && lacks(name_after(" = ")) { $0 = "SET default_tablespace = \047\047;" }
        /^CREATE DATABASE .* TABLESPACE = / && lacks(name_after(" TABLESPACE = ")) { $0 = substr($0, 1, RSTART - 1) substr($0, RSTART + RLENGTH) }
        # Only superusers can connect until the revoked rights are gone again.
        is_kept("PUBLIC") && /^CREATE DATABASE / && (name = name_after("DATABASE ")) != "" {
            print "ALTER DATABASE " name " CONNECTION LIMIT = -1;" >limits
            $0 = substr($0, 1, RSTART + RLENGTH + 4) " CONNECTION LIMIT = 0" substr($0, RSTART + RLENGTH + 5)
        }
        is_kept("PUBLIC") && /^ALTER DATABASE .* CONNECTION LIMIT = [0-9]+;$/ { print >limits; skips = 1 }
        /^CREATE SUBSCRIPTION / { print "note the subscription " name_after(" SUBSCRIPTION ") " is disabled: give it a slot, enable it and refresh it" }
        kind == "FUNCTION" || kind == "EXTENSION" { has_functions = 1 }
        has_functions && kind ~ /TABLE|VIEW|INDEX|CONSTRAINT|DOMAIN/ { print ENVIRON["lend_paths"] | psql; has_functions = 0 }
        # Without its table, psql would run rows as statements. Once all tables exist, it can go on after an error.
        kind == "TABLE DATA" && !has_tables++ { print (key == "" ? "" : "\\unrestrict " key) "\n\\unset ON_ERROR_STOP\n" (key == "" ? "" : "\\restrict " key) | psql }
        $0 == "-- PostgreSQL database dump complete" { print ENVIRON["return_paths"] | psql }
        !skips { print | psql }
        END { close(psql) }' "$work/existing" "$work/backup"
}

load() {
    tail -c 200 "$work/backup" | grep -qx -e '-- PostgreSQL database cluster dump complete' || refuse 'the file is not a whole dump of pg_dumpall'
    inventory <"$work/backup" >"$work/expected"
    sql -c "SELECT datname $closed" >"$work/closed"
    while IFS= read -r name; do
        ! grep -qxF "1 database $name" "$work/expected" ||
            refuse "the database $name allows no connections, so hacc cannot save it before it is replaced: allow them, or rename it"
        note "the database $name allows no connections, and stays as it is"
    done <"$work/closed"
    sql -c "SELECT format('role %I', rolname) FROM pg_roles UNION ALL SELECT format('password %I', rolname) FROM pg_authid WHERE rolpassword IS NOT NULL
        UNION ALL SELECT format('tablespace %I', spcname) FROM pg_tablespace" >"$work/existing"
    [[ $HACC_OLD_LOGINS ]] || kept_roles >>"$work/existing"
    local keeps=''
    if grep -qx 'kept PUBLIC' "$work/existing"; then keeps=1; save_privileges; fi
    empty >/dev/null
    run_dump >&3 2>"$work/errors" || echo 'ERROR:  the load has ended early' >>"$work/errors"
    if [[ $keeps ]]; then
        if ! { keep_guards && keep_revoked; } | tee -a "$work/errors" | sed -n '/^note /p' >&3; then
            echo 'ERROR:  revoked rights may have returned, so only superusers can connect. Check them, then run ALTER DATABASE … CONNECTION LIMIT -1'
            return 1
        fi
        # A database that failed to load is missing.
        [[ ! -e $work/limits ]] || psql -Xq -f "$work/limits"
    fi
    sql -v name="$DATABASE" <<'END'
SELECT format('CREATE DATABASE %I OWNER %1$I TEMPLATE template0', :'name') WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'name') \gexec
END
    errors=$(grep -aE -m 4 '(ERROR|FATAL|error): ' "$work/errors") && echo "$errors"
    dump | inventory >"$work/arrived"
    [[ -z $keeps ]] || sed -i -E '/^1 (policy|user mapping) /d' "$work/expected"
    require_arrived
    [[ -z $errors ]]
}

settings() {
    sql -c "SELECT setting FROM pg_config WHERE name = 'BINDIR'" \
        -c "SELECT format('%s = %L', name, setting) FROM pg_settings WHERE name IN ('shared_preload_libraries', 'max_locks_per_transaction', 'max_connections')"
}

temporary() {
    local programs=${1%%$'\n'*} owner=(setpriv --reuid=postgres --regid=postgres --clear-groups)
    DATABASE=postgres
    chown postgres: "$work/server"
    "${owner[@]}" env -u LC_ALL "$programs/initdb" --no-sync --auth=trust --encoding=UTF8 "$work/server"
    echo "${1#*$'\n'}" >>"$work/server/postgresql.conf"
    "${owner[@]}" "$programs/postgres" -D "$work/server" -k /tmp -c fsync=off &
}

answers() { sql -c ''; }
