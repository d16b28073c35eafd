"""The client trusts the same files of CAs on each version of Python."""

import ssl
from dataclasses import replace

import pytest
import trustme
from conftest import ScriptedNode, answer
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

import kvorum
from kvorum._credentials import parse_cas


def without_key_usage(root):
    """Returns the certificate as a plain `openssl req -x509` makes it."""
    old = x509.load_pem_x509_certificate(root.cert_pem.bytes())
    key = serialization.load_pem_private_key(root.private_key_pem.bytes(), None)
    extensions = [each for each in old.extensions if not isinstance(each.value, x509.KeyUsage)]
    times = old.not_valid_before_utc, old.not_valid_after_utc
    builder = x509.CertificateBuilder(old.issuer, old.subject, old.public_key(), old.serial_number, *times, extensions)
    return builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)


ROOT = trustme.CA()
INTERMEDIATE = ROOT.create_child_ca()


@pytest.fixture
def get(serve):
    def get_from_node(trusted, issuer, name="127.0.0.1"):
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        issuer.issue_cert(name).configure_cert(tls)
        config = serve(ScriptedNode(answer("ok get")), tls=tls).config
        config = replace(config, endpoints=["https://" + config.endpoints[0]], ca=trusted.decode())
        with kvorum.Client(config) as client, pytest.MonkeyPatch.context() as patch:
            patch.setattr("kvorum._sender._MIN_ATTEMPT", config.timeout)  # one attempt is enough
            return client.keyspace().get("a").text

    return get_from_node


@pytest.mark.parametrize("setting", ["ca", "ca_file"])
def test_an_endpoint_without_a_scheme_speaks_tls_if_a_ca_is_set(setting, serve, tmp_path):
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    ROOT.issue_cert("127.0.0.1").configure_cert(tls)
    ROOT.cert_pem.write_to_path(tmp_path / "ca.crt")
    value = ROOT.cert_pem.bytes().decode() if setting == "ca" else tmp_path / "ca.crt"
    config = replace(serve(ScriptedNode(answer("ok get")), tls=tls).config, **{setting: value})
    assert "://" not in config.endpoints[0]
    with kvorum.Client(config) as client:
        assert client.keyspace().get("a").text == "5"


@pytest.mark.parametrize(
    ("trusted", "issuer"),
    [
        pytest.param(ROOT.cert_pem.bytes(), INTERMEDIATE, id="a root"),
        pytest.param(INTERMEDIATE.cert_pem.bytes(), INTERMEDIATE, id="an intermediate CA alone"),
        pytest.param(without_key_usage(ROOT), ROOT, id="a CA without a key usage"),
    ],
)
def test_each_ca_of_the_file_is_trusted(trusted, issuer, get):
    assert get(trusted, issuer) == "5"


@pytest.mark.parametrize(
    ("issuer", "name"), [(ROOT, "127.0.0.1"), (ROOT.create_child_ca(), "127.0.0.1"), (INTERMEDIATE, "other.test")]
)
def test_an_intermediate_ca_vouches_neither_for_its_relatives_nor_for_another_name(issuer, name, get):
    with pytest.raises(kvorum.NotDoneError, match="CERTIFICATE_VERIFY_FAILED"):
        get(INTERMEDIATE.cert_pem.bytes(), issuer, name)


def test_the_cas_of_the_system_keep_the_checks_of_python():
    assert parse_cas("").verify_flags == ssl.create_default_context().verify_flags
