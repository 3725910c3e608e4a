"""An authority of the test's own, and the certificates that it signs."""

import dataclasses
import datetime as dt
import ipaddress
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

DAY = dt.timedelta(days=1)
PEM = serialization.Encoding.PEM


@dataclasses.dataclass(frozen=True)
class Issued:
    certificate: Path
    key: Path
    serial: int


def _name(common_name: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, common_name)])


class Authority:
    """Keeps its files in a new folder: `certificate`, and `revocations`, which lists none at first."""

    def __init__(self, folder: Path) -> None:
        folder.mkdir()
        self._folder = folder
        self._key = ec.generate_private_key(ec.SECP256R1())
        self._name = _name(folder.name)
        self.certificate = folder / "ca.crt"
        self.revocations = folder / "ca.crl"
        own = self._begin(self._name, self._key, DAY).add_extension(x509.BasicConstraints(True, None), critical=True)
        self.certificate.write_bytes(own.sign(self._key, hashes.SHA256()).public_bytes(PEM))
        self.revoke()

    def issue(self, common_name: str, *, life: dt.timedelta = DAY, address: str = "") -> Issued:
        """For a client, or for a server at `address`."""
        key = ec.generate_private_key(ec.SECP256R1())
        builder = self._begin(_name(common_name), key, life)
        if address:
            names = x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address(address))])
            builder = builder.add_extension(names, critical=False)
        made = builder.sign(self._key, hashes.SHA256())
        stem = self._folder / str(made.serial_number)
        issued = Issued(stem.with_suffix(".crt"), stem.with_suffix(".key"), made.serial_number)
        issued.certificate.write_bytes(made.public_bytes(PEM))
        issued.key.write_bytes(key.private_bytes(PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()))
        issued.key.chmod(0o600)
        return issued

    def revoke(self, *revoked: Issued) -> None:
        """Writes a list of exactly these."""
        now = dt.datetime.now(dt.UTC)
        builder = x509.CertificateRevocationListBuilder(self._name, now - DAY, now + DAY)
        for issued in revoked:
            builder = builder.add_revoked_certificate(x509.RevokedCertificateBuilder(issued.serial, now - DAY).build())
        self.revocations.write_bytes(builder.sign(self._key, hashes.SHA256()).public_bytes(PEM))

    def _begin(
        self, subject: x509.Name, key: ec.EllipticCurvePrivateKey, life: dt.timedelta
    ) -> x509.CertificateBuilder:
        now = dt.datetime.now(dt.UTC)
        return x509.CertificateBuilder(
            self._name, subject, key.public_key(), x509.random_serial_number(), now - 2 * DAY, now + life
        )
