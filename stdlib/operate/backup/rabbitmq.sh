# shellcheck shell=sh disable=SC2154
declared=/etc/rabbitmq/definitions.json

# erlang EXPRESSIONS: prints the bytes that they return in the broker. They can use:
#   Present()     all definitions. RabbitMQ's own export omits internal exchanges, and that of 3.10.8 crashes on a hash
#                 that it stores, and on sets of upstreams
#   Read(Path)    those of a file
#   Loadable(D)   without what an import skips or refuses: exclusive and server-named queues end with their clients
erlang() {
    rabbitmqctl --quiet eval '
        true = rabbit:is_running(),
        Json = fun(Term) -> iolist_to_binary(rabbit_json:encode(Term)) end,
        Get = fun(Field, Of) -> maps:get(atom_to_binary(Field, utf8), Of, []) end,
        Reserved = fun(<<"amq.", _/binary>>) -> true; (_) -> false end,
        Read = fun(Path) -> {ok, Text} = file:read_file(Path), rabbit_json:decode(Text) end,
        Present = fun() ->
            All = #{exchanges := Exchanges, global_parameters := Globals} = try rabbit_definitions:all_definitions() catch error:badarg ->
                maps:from_list([{rabbit_version, list_to_binary(rabbit_misc:version())},
                    {parameters, [maps:from_list(P) || P <- rabbit_runtime_parameters:list(), is_list(P)]},
                    {global_parameters, rabbit_definitions:list_global_runtime_parameters()} |
                    [{List, apply(rabbit_definitions, list_to_atom("list_" ++ atom_to_list(List)), [])}
                        || List <- [users, vhosts, permissions, topic_permissions, policies, exchanges, queues, bindings]]])
            end,
            Exported = sets:from_list([{Get(vhost, X), Get(name, X)} || X <- Exchanges]),
            Internal = [Info#{vhost => V, name := N, arguments := rabbit_misc:amqp_table(A)} || X <- rabbit_exchange:list(),
                Info = #{name := {resource, V, _, N}, internal := true, arguments := A}
                    <- [maps:from_list(rabbit_exchange:info(X, [name, type, durable, auto_delete, internal, arguments]))],
                not Reserved(N), not lists:keymember(<<"x-internal-purpose">>, 1, A), not sets:is_element({V, N}, Exported)],
            rabbit_json:decode(Json(All#{exchanges := Exchanges ++ Internal,
                global_parameters := [P || P <- Globals, Get(name, P) =/= imported_definition_hash_value]}))
        end,
        Loadable = fun(D) ->
            Queues = [Q || Q <- Get(queues, D), not Reserved(Get(name, Q))],
            Ends = sets:from_list([{Get(vhost, Of), Type, Get(name, Of)} || {Type, List} <- [{<<"queue">>, Queues}, {<<"exchange">>, Get(exchanges, D)}], Of <- List]),
            Has = fun(V, Type, N) -> sets:is_element({V, Type, N}, Ends) orelse Type =:= <<"exchange">> andalso
                (lists:member(N, [<<"amq.", X/binary>> || X <- [<<"direct">>, <<"fanout">>, <<"topic">>, <<"headers">>, <<"match">>, <<"rabbitmq.trace">>]])
                    orelse element(1, rabbit_exchange:lookup({resource, V, exchange, N})) =:= ok) end,
            D#{<<"queues">> => Queues, <<"bindings">> => [B || B <- Get(bindings, D),
                Has(Get(vhost, B), <<"exchange">>, Get(source, B)), Has(Get(vhost, B), Get(destination_type, B), Get(destination, B))]}
        end,
        io:put_chars(["bytes ", base64:encode(iolist_to_binary(begin '"$1"' end)), " end\n"]).' >"$work/encoded"
    # Erlang ends with 0 after SIGTERM.
    grep -q '^bytes .* end$' "$work/encoded" || die 'rabbitmqctl has ended early'
    sed -n 's/^bytes \(.*\) end$/\1/p' "$work/encoded" | base64 -d
}

dump() { erlang 'Json(Loadable(Present()))'; }

# What the topology does not declare. An import does not touch messages.
contents() {
    erlang '
        (catch rabbit_nodes:reached_target_cluster_size()) =/= false orelse
            throw({error, <<"this release imports no queue while brokers are missing: start all of them">>}),
        Declared = case filelib:is_file("'$declared'") of true -> Read("'$declared'"); false -> #{} end,
        Now = Present(),
        Keys = fun(List, D) -> [{Get(vhost, Of), Get(name, Of)} || Of <- Get(List, D)] end,
        [[Word, " ", Name, "\n"] || {Word, List} <- [{"queue", queues}, {"user", users}, {"policy", policies}, {"parameter", parameters}],
            {_, Name} <- lists:sublist(Keys(List, Now) -- Keys(List, Declared), 3)]'
}

# import FILE: adds to $work/missing what has not arrived. An import also succeeds if it skips definitions, or is ended.
import() {
    rabbitmqctl --quiet import_definitions "$1" || echo 'the import has failed' >>"$work/missing"
    erlang '
        Now = Present(), Wanted = Read("'"$1"'"),
        Key = fun(Fields, Of) -> [Get(Field, Of) || Field <- Fields] end,
        [["not arrived among the ", atom_to_list(List), ": ", lists:join(" ", Key(Names, Of)), "\n"] || {List, Names, Values} <- [
                {vhosts, [name], []}, {users, [name], [password_hash]}, {permissions, [vhost, user], [configure, write, read]},
                {topic_permissions, [vhost, user, exchange], [write, read]}, {policies, [vhost, name], [pattern, definition]},
                {parameters, [vhost, component, name], []}, {global_parameters, [name], []}, {exchanges, [vhost, name], []},
                {queues, [vhost, name], []}, {bindings, [vhost, source, destination_type, destination, routing_key], []}],
            Arrived <- [sets:from_list([Key(Names ++ Values, Item) || Item <- Get(List, Now)])],
            Of <- Get(List, Wanted), not sets:is_element(Key(Names ++ Values, Of), Arrived),
            not maps:is_key(<<"password">>, Of), not lists:member(Get(name, Of), [<<"imported_definition_hash_value">>, <<"internal_cluster_id">>])]' >>"$work/missing"
}

load() {
    # The broker reads the files.
    chmod 711 "$work"
    touch "$work/definitions.json"
    chown rabbitmq "$work/backup" "$work/definitions.json"
    erlang '
        Saved = Read("'"$work"'/backup"), All = Loadable(Saved), Now = Present(),
        Has = fun(List, Name) -> lists:any(fun(Of) -> Get(name, Of) =:= Name end, Get(List, Now)) end,
        Known = fun(List, Of) -> lists:any(fun(Item) -> {Get(vhost, Item), Get(name, Item)} =:= {Get(vhost, Of), Get(name, Of)} end, Get(List, Now)) end,
        Links = [{parameters, P} || P <- Get(parameters, All), lists:member(Get(component, P), [<<"shovel">>, <<"federation-upstream">>, <<"federation-upstream-set">>])]
            ++ [{policies, P} || P <- Get(policies, All), <<"federation-upstream", _/binary>> <- maps:keys(Get(definition, P))],
        Absent = [U || U <- Get(users, All), not Has(users, Get(name, U))],
        Rights = fun(List) -> [P || P <- Get(List, All), not (Has(users, Get(user, P)) andalso Has(vhosts, Get(vhost, P)))] end,
        Locks = "'"$HACC_OLD_LOGINS"'" =:= "",
        Kept = maps:merge(All#{<<"parameters">> => Get(parameters, All) -- [P || {parameters, P} <- Links],
                <<"policies">> => Get(policies, All) -- [P || {policies, P} <- Links]},
            maps:from_list([Entry || Locks, Entry <- [{<<"users">>, [U#{<<"password_hash">> => <<>>} || U <- Absent]},
                {<<"permissions">>, Rights(permissions)}, {<<"topic_permissions">>, Rights(topic_permissions)}]])),
        ok = file:write_file("'"$work"'/definitions.json", Json(Kept)),
        Shape = fun(Of) -> {Get(type, Of), Get(durable, Of), maps:remove(<<"x-queue-type">>, maps:get(<<"arguments">>, Of, #{}))} end,
        [[["note the binding from ", Get(source, B), " to ", Get(destination, B), " is left out: one of them is temporary, or not in the backup\n"]
            || B <- Get(bindings, Saved) -- Get(bindings, Kept), not Reserved(Get(destination, B))],
         [["note ", Get(name, Of), " in ", Get(vhost, Of), " is left out, because its link would take messages: declare it to start it\n"]
            || {List, Of} <- Links, not Known(List, Of)],
         [["note the user ", Get(name, U), " '"$locked"'\n"] || Locks, U <- Absent],
         [["note the user ", Get(user, P), " '"$kept"' its ", atom_to_list(List), " in ", Get(vhost, P), "\n"]
            || List <- [permissions, topic_permissions], P <- (Get(List, All) -- Get(List, Kept)) -- Get(List, Now)],
         [["note ", Get(name, Of), " in ", Get(vhost, Of), " exists with another type or other arguments, and keeps them\n"] || List <- [queues, exchanges],
            Shapes <- [maps:from_list([{{Get(vhost, Item), Get(name, Item)}, Shape(Item)} || Item <- Get(List, Now)])],
            Of <- Get(List, Kept), maps:get({Get(vhost, Of), Get(name, Of)}, Shapes, Shape(Of)) =/= Shape(Of)]]' >&3
    # Also after a failure: the backup can have other policies and passwords.
    (
        [ ! -e "$declared" ] || trap 'import "$declared"' EXIT
        import "$work/definitions.json"
    )
    [ ! -s "$work/missing" ] || die "$(head -n 4 "$work/missing")"
}

# Three lines: the plugins, an advanced.config, and the folders of plugins, which Debian sets in its wrapper.
settings() {
    erlang 'io_lib:format("~w.~n~w.~n~ts~n", [rabbit_plugins:active(),
        [{rabbit, [{Key, Value} || Key <- [permit_deprecated_features, default_queue_type], {ok, Value} <- [application:get_env(rabbit, Key)]]}],
        application:get_env(rabbit, plugins_dir, "")])'
}

temporary() {
    export HOME="$work/server"
    export RABBITMQ_NODENAME=trial@localhost RABBITMQ_MNESIA_BASE="$HOME" RABBITMQ_LOG_BASE="$HOME" RABBITMQ_LOGS=- \
        RABBITMQ_ENABLED_PLUGINS_FILE="$HOME/plugins" RABBITMQ_ADVANCED_CONFIG_FILE="$HOME/advanced.config"
    echo trial >"$HOME/.erlang.cookie"
    echo "$1" | head -n 1 >"$HOME/plugins"
    echo "$1" | sed -n 2p >"$HOME/advanced.config"
    RABBITMQ_PLUGINS_DIR=$(echo "$1" | sed -n 3p)
    export RABBITMQ_PLUGINS_DIR
    rabbitmq-server &
}

# Each rabbitmqctl slows the start down, so it first waits for port 5672.
answers() { grep -qs ':1628 ' /proc/net/tcp /proc/net/tcp6 && rabbitmqctl await_startup; }
