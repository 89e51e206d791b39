//! Commands that delete things in a broker.
//!
//! rabbitmqctl has no command for bindings and exchanges, and its others fail for what is already deleted, so a step
//! with them could not be repeated. These call the functions behind them, which 3.8 to 4.3 have alike.

use std::fmt::Write as _;

use sha2::{Digest as _, Sha256};

use super::{Kind, Resource};
use crate::digest::hex;

/// Resources in one command. With four names of 255 escaped bytes each, it stays below Linux's 128 KiB for an argument.
const BATCH: usize = 25;

/// Fails, and names the queues, if forgetting this broker would delete messages. A queue that tells no count may have some.
pub(super) const CHECK_ONLY_COPIES: &str = "rabbitmqctl eval 'true = rabbit:is_running(), case [rabbit_misc:rs(amqqueue:get_name(Q)) || \
    Q <- rabbit_amqqueue:list(), amqqueue:is_durable(Q), not is_pid(amqqueue:get_exclusive_owner(Q)), \
    amqqueue:qnode(Q) =:= node(), I <- [rabbit_amqqueue:info(Q)], not lists:member({messages, 0}, I), \
    [] =:= [x || {synchronised_slave_pids, [_ | _]} <- I] ++ [x || {members, [_, _ | _]} <- I]] of [] -> ok; \
    L -> throw({error, iolist_to_binary([\"Only this broker has their messages. Consume or purge them, and repeat this step: \", \
    unicode:characters_to_binary(lists:join(\", \", L))])}) end.'";

/// Fails unless the declared queues and bindings exist. Before 3.12, an import skips them while a broker is down, and succeeds.
pub(super) const CHECK_IMPORT: &str = "rabbitmqctl eval '{ok, T} = file:read_file(\"/etc/rabbitmq/definitions.json\"), D = rabbit_json:decode(T), case \
    lists:usort([{N, V} || #{<<\"name\">> := N, <<\"vhost\">> := V} <- maps:get(<<\"queues\">>, D, [])] ++ [{N, V, \
    S, K} || #{<<\"destination\">> := N, <<\"vhost\">> := V, <<\"source\">> := S, <<\"routing_key\">> := K} <- \
    maps:get(<<\"bindings\">>, D, [])]) -- ([{N, V} || {_, V, _, N} <- rabbit_amqqueue:list_names()] ++ [{N, V, S, \
    K} || {_, {_, V, _, S}, K, {_, _, _, N}, _} <- rabbit_binding:list_explicit()]) of [] -> ok; [M | _] -> \
    throw({error, iolist_to_binary([\"The import has skipped \", element(1, M), \" or its binding. Start all \
    brokers, and repeat this step\"])}) end.'";

/// Splits sorted resources into those of one command each.
pub(crate) fn batches<'r, 'a>(resources: &'r [Resource<'a>]) -> impl Iterator<Item = &'r [Resource<'a>]> {
    resources.chunk_by(|a, b| a.kind == b.kind).flat_map(|kind| kind.chunks(BATCH))
}

/// The command that deletes those of a [batch](batches) that exist.
pub(super) fn delete(batch: &[Resource<'_>]) -> String {
    let Some(first) = batch.first() else { return String::new() };
    let (action, filter) = comprehension(first.kind);
    let pattern = tuple(
        &Resource {
            vhost: first.vhost.and(Some("V")),
            name: "N",
            route: first.route.and(Some(["To", "Key"])),
            ..*first
        },
        str::to_owned,
        str::to_owned,
    );
    let of_users = matches!(first.kind, Kind::User | Kind::Permissions | Kind::Connections | Kind::VhostConnections);
    let name = if of_users { user } else { binary };
    let list = batch.iter().map(|resource| tuple(resource, name, binary)).collect::<Vec<_>>().join(", ");
    // In a paused broker, everything would look deleted.
    format!("rabbitmqctl eval 'true = rabbit:is_running(), [{action} || {pattern} <- [{list}], {filter}].'")
}

/// What is done for the name `N` in the vhost `V`, and on which condition. RabbitMQ logs `hacc` as the acting user.
fn comprehension(kind: Kind) -> (String, String) {
    const USER_EXISTS: &str = "rabbit_auth_backend_internal:lookup_user(N) =/= {error, not_found}";
    const CLOSE: &str = "rabbit_connection_tracking:close_connections([C], \"access has changed\", 0)";
    const OF_USER: &str = "C <- rabbit_connection_tracking:list_of_user(N)";
    let call = |function: &str, arguments: &str| format!("ok = rabbit_{function}({arguments}, <<\"hacc\">>)");
    let parameter = |component: &str| {
        let key = format!("V, {}, N", binary(component));
        (call("runtime_parameters:clear", &key), format!("rabbit_runtime_parameters:lookup({key}) =/= not_found"))
    };
    let binding = |to: &str| {
        let filter = format!(
            "S <- [rabbit_misc:r(V, exchange, N)], B <- rabbit_binding:list_for_source(S), B =:= {{binding, S, Key, \
             rabbit_misc:r(V, {to}, To), []}}"
        );
        // Early releases of 3.8 take no acting user.
        let user = "[<<\"hacc\">> || erlang:function_exported(rabbit_binding, remove, 2)]";
        (format!("ok = apply(rabbit_binding, remove, [B | {user}])"), filter)
    };
    match kind {
        Kind::Shovel => parameter(crate::system::SHOVEL),
        Kind::Upstream => parameter(crate::system::UPSTREAM),
        Kind::User => (call("auth_backend_internal:delete_user", "N"), USER_EXISTS.into()),
        Kind::Permissions => (
            call("auth_backend_internal:Clear", "N, V"),
            format!("rabbit_vhost:exists(V), {USER_EXISTS}, Clear <- [clear_permissions, clear_topic_permissions]"),
        ),
        Kind::Connections => (CLOSE.into(), OF_USER.into()),
        // The vhost of the record `tracked_connection`.
        Kind::VhostConnections => (CLOSE.into(), format!("{OF_USER}, element(4, C) =:= V")),
        Kind::Policy => (call("policy:delete", "V, N"), "rabbit_policy:lookup(V, N) =/= not_found".into()),
        Kind::QueueBinding => binding("queue"),
        Kind::ExchangeBinding => binding("exchange"),
        Kind::Exchange => (
            call("exchange:delete", "X, false"),
            "X <- [rabbit_misc:r(V, exchange, N)], rabbit_exchange:lookup(X) =/= {error, not_found}".into(),
        ),
        Kind::Queue => (
            "{ok, _} = rabbit_amqqueue:delete(Q, false, false, <<\"hacc\">>)".into(),
            "{ok, Q} <- [rabbit_amqqueue:lookup(rabbit_misc:r(V, queue, N))]".into(),
        ),
        Kind::Vhost => (call("vhost:delete", "N"), "rabbit_vhost:exists(N)".into()),
    }
}

/// The names of a resource as one term.
fn tuple(resource: &Resource<'_>, name: fn(&str) -> String, other: fn(&str) -> String) -> String {
    let route = resource.route.into_iter().flatten().map(other);
    let terms =
        resource.vhost.map(other).into_iter().chain([name(resource.name)]).chain(route).collect::<Vec<_>>().join(", ");
    if resource.vhost.is_some() { format!("{{{terms}}}") } else { terms }
}

/// The name of a user. One with a colon may be `NAME:PASSWORD`, so the broker looks it up by its digest.
fn user(name: &str) -> String {
    if !name.contains(':') {
        return binary(name);
    }
    format!(
        "hd([U || P <- rabbit_auth_backend_internal:list_users(), {{user, U}} <- P, crypto:hash(sha256, U) =:= \
         <<16#{}:256>>] ++ [<<>>])",
        hex(&Sha256::digest(name))
    )
}

/// A text as a binary of its bytes, in characters that no shell, locale or template of Ansible changes.
fn binary(text: &str) -> String {
    let mut out = String::from("<<\"");
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || b" #*+,-./:=@_".contains(&byte) {
            out.push(char::from(byte));
        } else {
            let _ = write!(out, "\\x{byte:02X}");
        }
    }
    out + "\">>"
}
