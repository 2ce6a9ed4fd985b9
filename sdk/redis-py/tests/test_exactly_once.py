# SPDX-License-Identifier: Apache-2.0
"""Each test runs on all four client classes, which is why clients are `Any` here."""

import asyncio
import inspect
import os
import secrets
import time
from collections.abc import Iterator
from typing import Any

import pytest
import redis
import redis.asyncio
from redis.backoff import NoBackoff
from redis.commands.metadata import CommandPolicies, RequestPolicy, ResponsePolicy
from redis.retry import Retry

from dunlin_redis import UnknownOutcomeError, exactly_once, preset, with_id
from dunlin_redis._commands import block_seconds
from dunlin_redis._ids import Sessions
from network import Fault, Network

NONE, LOSE_REQUEST, LOSE_REPLY = Fault.NONE, Fault.LOSE_REQUEST, Fault.LOSE_REPLY
CLUSTERS = [redis.RedisCluster, redis.asyncio.RedisCluster]
CLASSES = [redis.Redis, redis.asyncio.Redis, *CLUSTERS]


def for_classes(classes: list[Any]) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("client_class", classes, ids=lambda cls: cls.__module__)


class App:
    def __init__(self, client_class: Any, nodes: list[Any], network: Network) -> None:
        self.client_class, self.nodes, self.network = client_class, nodes, network
        self.key = "{b}" + secrets.token_hex(8)
        self.loop = asyncio.new_event_loop()
        self.client: Any = None

    def run(self, result: Any) -> Any:
        while inspect.iscoroutine(result):
            result = self.loop.run_until_complete(result)
        return result

    def connect_plain(self, **options: Any) -> Any:
        port = self.nodes[0].get_connection_kwargs()["port"]
        host, port = self.network.remap(("127.0.0.1", port))
        if self.client_class in CLUSTERS:
            options["address_remap"] = self.network.remap
        options = preset(self.client_class) | {"socket_timeout": 60} | options
        self.client = self.client_class(host=host, port=port, **options)
        return self.client

    def connect(self, retry_seconds: float = 30, **options: Any) -> Any:
        return exactly_once(self.connect_plain(**options), retry_seconds=retry_seconds)

    def transaction(self, watch: bool = False) -> Any:
        pipeline = self.client.pipeline(transaction=True)
        if watch:
            self.run(pipeline.watch(self.key))
            pipeline.multi()
        return self.run(pipeline.incr(self.key).incr(self.key + "other").execute())

    def stored(self) -> int:
        return int(self.nodes[0].get(self.key) or 0)


@pytest.fixture
def app(client_class: Any, nodes: list[redis.Redis], network: Network) -> Iterator[App]:
    app = App(client_class, nodes, network)
    yield app
    app.run(app.client.aclose() if hasattr(app.client, "aclose") else app.client.close())
    app.loop.close()


@for_classes([redis.Redis])
def test_given_no_package_when_a_reply_is_lost_then_the_write_runs_twice(app: App) -> None:
    client = app.connect_plain(retry=Retry(NoBackoff(), 1))
    app.network.plan(LOSE_REPLY)
    assert client.append(app.key, "ONCE") == 8


@for_classes(CLASSES)
@pytest.mark.parametrize("protocol", [2, 3])
def test_given_losses_when_writing_then_each_write_has_its_usual_reply(
    app: App, protocol: int
) -> None:
    def write(client: Any, key: str, *faults: Fault) -> list[Any]:
        replies = []
        for send in (
            lambda: client.incr(key),
            lambda: client.set(key + "lock", memoryview(b"me"), nx=True),
            lambda: client.zadd(key + "z", {"a": 1.5, "b": 2, "c": 3}),
            lambda: client.bzpopmin(key + "z", 1),
            lambda: client.zpopmin(key + "z"),
            lambda: client.zmpop(1, [key + "z"], min=True),
            lambda: client.xgroup_create(key + "s", "group", mkstream=True),
            lambda: client.lpop(key + "none"),
            lambda: client.pipeline(False).incr(key).set(key + "x", 1).incr(key).execute(),
            lambda: client.pipeline(True).incr(key).set(key + "y", 1, nx=True).execute(),
        ):
            app.network.plan(*faults)
            replies.append(app.run(send()))
        return replies

    client = app.connect_plain(protocol=protocol)
    usual = write(client, app.key)
    app.nodes[0].flushall()
    # The client has connections by now.
    exactly_once(client)
    assert write(client, app.key, LOSE_REPLY, LOSE_REQUEST) == usual
    assert app.stored() == 4


@for_classes(CLASSES)
def test_given_the_librarys_own_retries_when_replies_are_lost_then_ids_stay(app: App) -> None:
    retry = type(preset(app.client_class)["retry"])(NoBackoff(), 3)
    client = app.connect(retry_seconds=0, retry=retry)
    app.network.plan(LOSE_REPLY)
    assert app.run(client.incr(app.key)) == 1
    app.network.plan(LOSE_REPLY)
    assert app.transaction() == [2, 1]


@for_classes(CLASSES)
@pytest.mark.parametrize("transaction", [False, True])
def test_given_a_failing_command_when_a_reply_is_lost_then_the_others_run_once(
    app: App, transaction: bool
) -> None:
    pipeline = app.connect().pipeline(transaction)
    app.network.plan(LOSE_REPLY)
    with pytest.raises(redis.ResponseError, match=r"Command # 2 \(LPOP.*WRONGTYPE"):
        app.run(pipeline.incr(app.key).lpop(app.key).incr(app.key).execute())
    first, error = app.run(pipeline.incr(app.key).lpop(app.key).execute(raise_on_error=False))
    assert (first, error.status_code) == (3, "WRONGTYPE")


@for_classes(CLASSES)
def test_given_a_bad_argument_when_pipelining_then_the_error_is_the_usual_one(app: App) -> None:
    with pytest.raises(redis.DataError):
        app.run(app.connect().pipeline(False).set(app.key, None).set(app.key, None).execute())


@for_classes(CLASSES)
def test_given_watch_when_the_reply_is_lost_then_it_is_fetched(app: App) -> None:
    app.connect()
    app.network.plan(LOSE_REPLY, LOSE_REPLY)
    assert app.transaction(watch=True) == [1, 1]
    assert app.stored() == 1


@for_classes(CLASSES)
def test_given_watch_when_the_request_is_lost_then_the_transaction_does_not_run(app: App) -> None:
    app.connect()
    app.network.plan(LOSE_REQUEST)
    with pytest.raises(redis.WatchError):
        app.transaction(watch=True)
    assert app.stored() == 0


@for_classes(CLASSES)
def test_given_watch_when_the_key_changes_then_the_transaction_does_not_run(app: App) -> None:
    pipeline = app.connect().pipeline(transaction=True)
    app.run(pipeline.watch(app.key))
    assert app.run(pipeline.get(app.key)) is None
    app.nodes[0].set(app.key, 7)
    pipeline.multi()
    with pytest.raises(redis.WatchError):
        app.run(pipeline.incr(app.key).execute())
    assert app.stored() == 7


@for_classes(CLASSES)
def test_given_watch_when_a_write_before_multi_loses_its_reply_then_it_is_unknown(app: App) -> None:
    pipeline = app.connect().pipeline(transaction=True)
    app.run(pipeline.watch(app.key + "other"))
    app.network.plan(LOSE_REPLY)
    with pytest.raises(UnknownOutcomeError):
        app.run(pipeline.incr(app.key))
    assert app.stored() == 1


@for_classes(CLASSES)
def test_given_a_script_that_the_node_lacks_when_replies_are_lost_then_it_runs_once(
    app: App,
) -> None:
    script = app.connect().register_script(f"return redis.call('INCR', KEYS[1]) -- {app.key}")
    app.network.plan(LOSE_REPLY, NONE, NONE, LOSE_REPLY)
    assert app.run(script([app.key])) == 1
    app.network.after_loss = app.nodes[0].script_flush
    app.network.plan(LOSE_REPLY)
    assert app.run(script([app.key])) == 2
    assert app.stored() == 2


@for_classes(CLASSES)
def test_given_a_function_when_its_reply_is_lost_then_it_runs_once(app: App) -> None:
    code = "redis.register_function('count', function(keys) return redis.call('INCR', keys[1]) end)"
    app.nodes[0].function_load(f"#!lua name=count\n{code}", replace=True)
    app.network.plan(LOSE_REPLY)
    assert app.run(app.connect().fcall("count", 1, app.key)) == 1


@for_classes(CLASSES)
def test_given_a_pop_that_waits_when_sent_then_the_read_timeout_is_extended(app: App) -> None:
    client = app.connect(socket_timeout=0.5)
    assert app.run(client.blpop(app.key, 0.6)) is None


@for_classes(CLASSES)
def test_given_only_lost_replies_when_retries_end_then_the_outcome_is_unknown(app: App) -> None:
    client = app.connect(retry_seconds=0)
    app.network.always = LOSE_REPLY
    ids = []
    for write in (
        lambda: client.incr(app.key),
        lambda: client.pipeline(False).get(app.key).incr(app.key).execute(),
        app.transaction,
    ):
        with pytest.raises(UnknownOutcomeError) as raised:
            app.run(write())
        ids.append(str(raised.value.request_id))
    assert app.stored() == 3
    assert len({request_id.split(":")[0] for request_id in ids}) == 3
    assert app.nodes[0].execute_command("ONCE SEQ", ids[0], "FETCH", "INCRBY", app.key, 1) == 1


@for_classes(CLASSES)
def test_given_a_lost_reply_when_the_resend_is_denied_then_the_outcome_is_unknown(app: App) -> None:
    for node in app.nodes:
        node.execute_command("ACL SETUSER denied on >denied ~* +@all -time")
    client = app.connect(username="denied", password="denied")
    app.network.after_loss = lambda: app.nodes[0].execute_command("ACL SETUSER denied -incrby")
    app.network.plan(LOSE_REPLY)
    with pytest.raises(UnknownOutcomeError):
        app.run(client.incr(app.key))
    with pytest.raises(redis.exceptions.NoPermissionError):
        app.run(client.incr(app.key))


@for_classes(CLASSES)
def test_given_an_own_id_when_repeated_then_the_write_runs_once(app: App) -> None:
    client = app.connect()
    for _ in range(2):
        with with_id(f"payment \0{app.key}"):
            assert app.run(client.incr(app.key)) == 1
            with pytest.raises(redis.DataError, match="that has run"):
                app.run(client.incr(app.key))
        with with_id(f"order {app.key}"):
            assert app.transaction() == [2, 1]
    with with_id(f"order {app.key}"):
        with pytest.raises(redis.ResponseError, match="IDREUSED"):
            app.run(client.decr(app.key))
        with pytest.raises(redis.DataError, match="one write"):
            app.run(client.pipeline(False).incr(app.key).incr(app.key).execute())
    with pytest.raises(ValueError, match="1 to 256 bytes"), with_id(""):
        app.run(client.incr(app.key))
    assert app.stored() == 2


@for_classes(CLASSES)
def test_given_a_clock_that_has_jumped_when_writing_then_there_is_no_error(app: App) -> None:
    client = app.connect()
    app.run(client.incr(app.key))
    for jump_seconds in (3600, -3600):
        for write in (lambda: client.incr(app.key), app.transaction):
            client._once.sessions.set_time(int(time.time() + jump_seconds) * 1000)
            app.run(write())
    assert app.stored() == 5


@for_classes(CLASSES)
def test_given_a_server_without_once_when_writing_then_nothing_runs(app: App) -> None:
    client = app.connect()
    app.network.always = Fault.HIDE_ONCE
    for write in (lambda: client.incr(app.key), app.transaction):
        with pytest.raises(redis.ResponseError, match="no request ids"):
            app.run(write())
    assert app.run(client.get(app.key)) is None


@for_classes([redis.Redis])
def test_given_a_replaced_pool_when_writing_then_nothing_runs_without_an_id(app: App) -> None:
    client = app.connect()
    client.connection_pool = app.nodes[0].connection_pool
    with pytest.raises(redis.DataError, match="cannot send request ids"):
        client.incr(app.key)


@for_classes(CLUSTERS)
def test_given_commands_that_take_no_id_when_sent_then_they_work(app: App) -> None:
    client = app.connect()
    assert app.run(client.publish("channel", "message")) == 0
    assert app.run(client.eval("return 7", 0)) == 7
    assert app.run(client.flushall())


class SplittingDel:
    """Makes the library split DEL by slot below `execute_command`, as a node's metadata can."""

    def __init__(self, sync: bool) -> None:
        self._sync = sync

    def resolve(self, name: str) -> Any:
        split = CommandPolicies(RequestPolicy.MULTI_SHARD, ResponsePolicy.AGG_SUM)
        policies = split if name == "del" else None
        return policies if self._sync else asyncio.sleep(0, policies)


@for_classes(CLUSTERS)
def test_given_keys_of_several_slots_when_replies_are_lost_then_each_part_runs_once(
    app: App,
) -> None:
    client = app.connect(policy_resolver=SplittingDel(app.client_class is redis.RedisCluster))
    keys = [app.key, "{a}" + app.key]
    for delete in (lambda: client.delete(*keys), lambda: client.execute_command("DEL", *keys)):
        app.run(client.mset_nonatomic(dict.fromkeys(keys, 1)))
        app.network.plan(LOSE_REPLY)
        assert app.run(delete()) == 2


@for_classes(CLUSTERS)
def test_given_ask_when_replies_are_lost_then_each_write_runs_once(app: App) -> None:
    client = app.connect()
    app.key = f"{{{'f' if app.client_class is redis.RedisCluster else 'j'}}}{app.key}"
    slot = app.nodes[0].execute_command("CLUSTER KEYSLOT", app.key)
    source, target = (node.execute_command("CLUSTER MYID") for node in app.nodes)
    app.nodes[1].execute_command("CLUSTER SETSLOT", slot, "IMPORTING", source)
    app.nodes[0].execute_command("CLUSTER SETSLOT", slot, "MIGRATING", target)
    app.network.plan(NONE, LOSE_REPLY)
    assert app.run(client.incr(app.key)) == 1
    app.network.plan(NONE, NONE, LOSE_REPLY)
    assert app.run(client.pipeline(False).incr(app.key).execute()) == [2]


@for_classes(CLUSTERS)
@pytest.mark.parametrize("form", ["command", "pipeline", "transaction"])
def test_given_moved_when_the_reply_is_lost_then_the_write_runs_once(app: App, form: str) -> None:
    # Each form has its own client, because a lost reply starts a refresh that corrects the slot.
    client = app.connect()
    app.run(client.get(app.key))
    client.nodes_manager.slots_cache[client.keyslot(app.key)] = [client.get_node_from_key("{a}")]
    write, reply = {
        "command": (lambda: client.incr(app.key), 1),
        "pipeline": (lambda: client.pipeline(False).incr(app.key).execute(), [1]),
        "transaction": (app.transaction, [1, 1]),
    }[form]
    app.network.plan(NONE, LOSE_REPLY)
    assert app.run(write()) == reply


@for_classes([redis.Redis])
def test_given_an_own_id_when_watch_aborts_then_the_block_may_try_again(app: App) -> None:
    client = app.connect()
    changes = [5]

    def double(pipeline: Any) -> None:
        value = int(pipeline.get(app.key) or 0)
        if changes:
            app.nodes[0].set(app.key, changes.pop())
        pipeline.multi()
        pipeline.set(app.key, 2 * value)

    with with_id(f"double {app.key}"):
        client.transaction(double, app.key)
    assert app.stored() == 10


def test_given_wait_when_its_timeout_is_above_the_sockets_then_it_is_awaited() -> None:
    assert block_seconds(["WAIT", 1, 2500]) == 2.5
    assert block_seconds(["WAITAOF", 1, 1, 0]) == float("inf")


def test_given_a_fork_when_taking_an_id_then_the_parents_sessions_are_not_used(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    sessions = Sessions()
    first = sessions.take()
    sessions.give_back(first)
    second = sessions.take()
    sessions.give_back(second)
    monkeypatch.setattr(os, "getpid", lambda: -1)
    assert (second.session, second.number) == (first.session, 2)
    assert sessions.take().session != first.session
