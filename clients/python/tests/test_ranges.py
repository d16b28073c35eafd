"""Ranges and waits whose answers are lost or incomplete."""

import json

import pytest
from conftest import answer

import kvorum
from kvorum import Count


def rows(*objects):
    return answer("no lines") + "".join(json.dumps(each) + "\n" for each in objects)


def deleted(count, **more):
    return rows({"deleted": count} | more).replace("x-ndjson", "json")


def test_a_deletion_follows_cursors_without_a_writer(start_node, connect):
    node = start_node(deleted(2, cursor="c1"), answer("503 busy"), deleted(3))
    assert connect(node.config).delete_range("a") == 5
    assert [request.get("cursor") for request in node.requests] == [None, "c1", "c1"]
    assert all(request["prefix64"] == "YQ" and "writer" not in request for request in node.requests)


@pytest.mark.parametrize(
    ("answers", "error"),
    [
        ([answer("break")], kvorum.OutcomeUnknownError),
        ([answer("504 outcome-unknown")], kvorum.OutcomeUnknownError),
        ([answer("empty success")], kvorum.OutcomeUnknownError),
        ([deleted(2, cursor="c1"), answer("403 forbidden")], kvorum.OutcomeUnknownError),
        ([deleted(0, cursor="c1"), answer("403 forbidden")], kvorum.NotDoneError),
    ],
)
def test_a_deletion_that_fails_is_not_repeated(start_node, connect, answers, error):
    node = start_node(*answers, deleted(1))
    with pytest.raises(error):
        connect(node.config).delete_range("a")
    assert len(node.requests) == len(answers)


def test_only_all_keys_deletes_everything(start_node, connect):
    node = start_node(deleted(9))
    shop = connect(node.config)
    for bounds in [
        {},
        {"prefix": ""},
        {"prefix": b""},
        {"start": "a"},
        {"end": "z"},
        {"prefix": "a", "all_keys": True},
    ]:
        with pytest.raises(ValueError, match="all_keys"):
            shop.delete_range(**bounds)
    assert shop.delete_range(all_keys=True) == 9
    assert [request["all"] for request in node.requests] == ["true"]


def test_a_count_repeats_a_lost_part_and_counts_it_once(start_node, connect):
    first, second = rows({"count": 2, "bytes": 20}, {"cursor": "c1"}), rows({"count": 1, "bytes": 5})
    node = start_node(first, answer("break"), rows(), second[:-3], second)
    assert connect(node.config).count("a") == Count(3, 25)
    assert [request.get("cursor") for request in node.requests] == [None, *["c1"] * 4]


def test_a_folder_that_spans_answers_has_one_count(start_node, connect):
    a, b, total = ({"count": 1, "bytes": 2} | each for each in [{"folder": "a/"}, {"folder": "b/"}, {}])
    node = start_node(rows(a, b, total, {"cursor": "c1"}), rows(total, {"cursor": "c2"}), rows(b, total))
    assert list(connect(node.config).count_folders()) == [Count(1, 2, "a/"), Count(2, 4, "b/")]


def test_an_incomplete_snapshot_is_an_error_before_any_entry(start_node, connect):
    node = start_node(rows({"key": "a", "value": "", "count": 1, "bytes": 0}, {"cursor": "c1"}))
    shop = connect(node.config)
    with pytest.raises(kvorum.NotDoneError, match="incomplete"):
        next(shop.scan(snapshot=True))
    with pytest.raises(kvorum.NotDoneError, match="incomplete"):
        shop.count(snapshot=True)
    assert [request["snapshot"] for request in node.requests] == ["true"] * 2


def test_a_wait_goes_on_after_the_loss_of_its_node(start_node, connect):
    node = start_node(answer("break"), answer("412 precondition-failed"), answer("ok put"))
    connect(node.config).put("a", "", if_absent=True, wait=600)
    assert [request["wait"] for request in node.requests] == ["50000ms", "1ms", "50000ms"]
    assert node.requests[0]["writer"] == node.requests[1]["writer"] != node.requests[2]["writer"]


def test_the_404_of_a_proxy_is_no_missing_key_for_a_head(start_node, connect):
    with pytest.raises(kvorum.NotDoneError, match="not the answer of a Kvorum node"):
        connect(start_node(answer("404 proxy")).config).head("a")


def test_a_failure_of_explain_does_not_hide_the_result(start_node, connect, caplog):
    node = start_node(answer("ok get").replace("ETag", "Server-Timing: total;dur=1\r\nETag"))
    assert connect(node.config).with_options(explain=int).get("a").text == "5"
    assert "explain has failed" in caplog.text
