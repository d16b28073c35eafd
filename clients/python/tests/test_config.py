"""What the configuration puts into requests, and what it keeps out of texts."""

import re
import zlib
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import certifi
import pytest
import trustme
from conftest import TABLE, answer

import kvorum


def test_the_user_agent_has_the_version_of_the_package(start_node, connect):
    project = Path(__file__).parents[1].joinpath("pyproject.toml").read_text()
    node = start_node(answer("ok get"))
    connect(node.config).get("a")
    connect(replace(node.config, headers={"user-AGENT": "shop"})).get("a")
    agents = [request["headers"].get_all("User-Agent") for request in node.requests]
    assert agents == [["kvorum-python/" + re.search('^version = "(.*)"', project, re.MULTILINE)[1]], ["shop"]]


@pytest.mark.parametrize(
    "headers",
    [
        *({"X-Key": f"secret{character}"} for character in "\r\n\0\x7fé"),
        *({name: "secret"} for name in ["", "X-Key: secret", "X\n", *TABLE["reservedHeaders"]]),
    ],
)
def test_a_header_that_would_break_requests_is_refused(headers, start_node):
    node = start_node(answer("ok get"))
    with pytest.raises(ValueError, match="header") as fixed:
        kvorum.Client(replace(node.config, headers=headers))
    with pytest.raises(ValueError, match="header") as of_hook:
        kvorum.Client(replace(node.config, call_headers=lambda: headers)).keyspace().get("a")
    assert "secret" not in f"{fixed.value} {of_hook.value}"
    assert not node.requests


def test_printing_shows_no_secret():
    token = f"kvt_{'secret':012}_{0:064}_"
    token += f"{zlib.crc32(token.encode()):08x}"
    config = kvorum.Config(endpoints=["127.0.0.1:1"], token=token, headers={"X-Key": "secret"})
    client = kvorum.Client(config)
    assert "secret" not in f"{config} {client} {vars(client)} {vars(client.keyspace())}"


def test_a_subclass_of_the_config_may_have_a_constructor_of_its_own(start_node, connect):
    class ShopConfig(kvorum.Config):
        def __init__(self, address):
            self.endpoints = [address]

    assert connect(ShopConfig(*start_node(answer("ok put")).config.endpoints)).put("a", "") == 7


def test_a_stand_in_for_the_config_needs_only_the_settings_of_the_first_release(start_node, connect):
    texts = dict.fromkeys(["token", "token_file", "ca", "ca_file", "tls_name"], "")
    config = SimpleNamespace(endpoints=start_node(answer("ok put")).config.endpoints, timeout=60, max_calls=1, **texts)
    assert connect(config).put("a", "") == 7


def test_an_endpoint_may_have_a_path(start_node, connect):
    node = start_node(answer("ok get"))
    connect(replace(node.config, endpoints=[node.config.endpoints[0] + "/Stores/one/"])).get("a")
    assert node.requests[0]["path"] == "/Stores/one/kv/default/a"


def test_the_error_for_a_redirect_names_its_target(start_node, connect):
    with pytest.raises(kvorum.NotDoneError, match="redirects to '/login'"):
        connect(start_node(answer("307 proxy")).config).get("a")


def test_no_proxy_is_taken_from_the_environment(start_node, connect, monkeypatch):
    node, proxy = start_node(answer("ok get")), start_node(answer("ok get"))
    for name in ["HTTP_PROXY", "http_proxy", "ALL_PROXY"]:
        monkeypatch.setenv(name, "http://" + proxy.config.endpoints[0])
    connect(node.config).get("a")
    assert not proxy.requests


def test_a_config_that_ignores_the_environment_is_logged(monkeypatch, caplog):
    monkeypatch.setenv("KVORUM_ENDPOINTS", "127.0.0.1:1")
    kvorum.Client(replace(kvorum.Config.from_env(), timeout=5))
    assert not caplog.text
    kvorum.Client(kvorum.Config(timeout=5))
    assert "from_env" in caplog.text


def test_without_a_ca_those_of_certifi_are_trusted(tmp_path, monkeypatch):
    trustme.CA(organization_name="Only certifi").cert_pem.write_to_path(tmp_path / "ca.crt")
    monkeypatch.setattr(certifi, "where", lambda: tmp_path / "ca.crt")
    client = kvorum.Client(kvorum.Config(endpoints=["https://127.0.0.1:1"]))
    assert "Only certifi" in str(client._state.cluster.tls.get(0).get_ca_certs())
