//! Signatures and key pairs. `None` always means that hacc does not support the algorithm.

use p256::ecdsa::signature::Verifier as _;
use p256::ecdsa::signature::hazmat::PrehashVerifier as _;
use rsa::pkcs1::{RsaPrivateKeyRef, RsaPssParamsOwned, RsaPublicKeyRef};
use rsa::pkcs8::{DecodePrivateKey as _, DecodePublicKey as _, PrivateKeyInfoRef};
use sha2::digest::FixedOutputReset;
use sha2::{Digest, Sha256, Sha384, Sha512};
use x509_cert::der::oid::AssociatedOid;
use x509_cert::der::oid::db::{rfc5912 as oid, rfc8410::ID_ED_25519};
use x509_cert::der::{Decode as _, Encode as _};

use super::Certificate;

#[derive(PartialEq)]
enum PublicKey {
    Rsa(rsa::PublicKey),
    P256(p256::PublicKey),
    P384(p384::PublicKey),
    P521(p521::PublicKey),
    Ed25519(ed25519_dalek::VerifyingKey),
}

#[derive(Clone, Copy)]
enum Scheme {
    Pkcs1,
    Pss,
    Ecdsa,
}

impl PublicKey {
    fn of(certificate: &Certificate) -> Option<Self> {
        let info = certificate.parsed.tbs_certificate().subject_public_key_info();
        if matches!(info.algorithm.oid, oid::RSA_ENCRYPTION | oid::ID_RSASSA_PSS) {
            return Self::rsa(RsaPublicKeyRef::from_der(info.subject_public_key.raw_bytes()).ok()?);
        }
        let der = info.to_der().ok()?;
        (p256::PublicKey::from_public_key_der(&der).map(Self::P256))
            .or_else(|_| p384::PublicKey::from_public_key_der(&der).map(Self::P384))
            .or_else(|_| p521::PublicKey::from_public_key_der(&der).map(Self::P521))
            .or_else(|_| ed25519_dalek::VerifyingKey::from_public_key_der(&der).map(Self::Ed25519))
            .ok()
    }

    /// That of a private key in PKCS #8, PKCS #1 or SEC 1.
    fn of_private(der: &[u8]) -> Option<Self> {
        let inner = PrivateKeyInfoRef::from_der(der).map_or(der, |info| info.private_key.as_bytes());
        if let Ok(key) = RsaPrivateKeyRef::from_der(inner) {
            return Self::rsa(key.public_key());
        }
        (p256::SecretKey::from_der(der).map(|key| Self::P256(key.public_key())))
            .or_else(|_| p384::SecretKey::from_der(der).map(|key| Self::P384(key.public_key())))
            .or_else(|_| p521::SecretKey::from_der(der).map(|key| Self::P521(key.public_key())))
            .or_else(|_| ed25519_dalek::SigningKey::from_pkcs8_der(der).map(|key| Self::Ed25519(key.verifying_key())))
            .ok()
    }

    fn rsa(key: RsaPublicKeyRef<'_>) -> Option<Self> {
        rsa::PublicKey::try_from(key).ok().map(Self::Rsa)
    }

    fn verifies<D: Digest + FixedOutputReset + AssociatedOid>(&self, scheme: Scheme, of: &Certificate) -> bool {
        let (hash, signature) = (D::digest(&of.signed), of.parsed.signature().raw_bytes());
        macro_rules! ecdsa {
            ($curve:ident, $key:ident) => {
                $curve::ecdsa::Signature::from_der(signature)
                    .and_then(|signature| $curve::ecdsa::VerifyingKey::from($key).verify_prehash(&hash, &signature))
                    .is_ok()
            };
        }
        match (self, scheme) {
            (Self::Rsa(key), Scheme::Pkcs1) => key.pkcs1v15_verify_prehash::<D>(&hash, signature).is_ok(),
            (Self::Rsa(key), Scheme::Pss) => {
                key.verify(rsa::Pss::<D> { salt_len: None, ..rsa::Pss::new() }, &hash, signature).is_ok()
            }
            (Self::P256(key), Scheme::Ecdsa) => ecdsa!(p256, key),
            (Self::P384(key), Scheme::Ecdsa) => ecdsa!(p384, key),
            (Self::P521(key), Scheme::Ecdsa) => ecdsa!(p521, key),
            _ => false,
        }
    }
}

impl Certificate {
    /// Whether this private key, in DER, is its own.
    #[must_use]
    pub fn has_key(&self, der: &[u8]) -> Option<bool> {
        let family = |algorithm| if algorithm == oid::ID_RSASSA_PSS { oid::RSA_ENCRYPTION } else { algorithm };
        let own = family(self.parsed.tbs_certificate().subject_public_key_info().algorithm.oid);
        let named = PrivateKeyInfoRef::from_der(der).ok().map(|key| family(key.algorithm.oid));
        let named = named.or_else(|| RsaPrivateKeyRef::from_der(der).ok().map(|_| oid::RSA_ENCRYPTION));
        if named.is_some_and(|algorithm| algorithm != own) {
            return Some(false);
        }
        Some(PublicKey::of(self)? == PublicKey::of_private(der)?)
    }

    /// Whether the key of `issuer` made its signature.
    #[must_use]
    pub fn is_signed_by(&self, issuer: &Self) -> Option<bool> {
        let (key, algorithm) = (PublicKey::of(issuer)?, self.parsed.signature_algorithm());
        let (scheme, hash) = match algorithm.oid {
            oid::SHA_256_WITH_RSA_ENCRYPTION => (Scheme::Pkcs1, oid::ID_SHA_256),
            oid::SHA_384_WITH_RSA_ENCRYPTION => (Scheme::Pkcs1, oid::ID_SHA_384),
            oid::SHA_512_WITH_RSA_ENCRYPTION => (Scheme::Pkcs1, oid::ID_SHA_512),
            oid::ECDSA_WITH_SHA_256 => (Scheme::Ecdsa, oid::ID_SHA_256),
            oid::ECDSA_WITH_SHA_384 => (Scheme::Ecdsa, oid::ID_SHA_384),
            oid::ECDSA_WITH_SHA_512 => (Scheme::Ecdsa, oid::ID_SHA_512),
            oid::ID_RSASSA_PSS => {
                let pss = RsaPssParamsOwned::from_der(&algorithm.parameters.as_ref()?.to_der().ok()?).ok()?;
                // The crate uses one hash for both the message and the mask.
                (Scheme::Pss, pss.mask_gen.parameters.filter(|mask| mask.oid == pss.hash.oid)?.oid)
            }
            ID_ED_25519 => {
                let PublicKey::Ed25519(key) = key else { return Some(false) };
                let signature = ed25519_dalek::Signature::from_slice(self.parsed.signature().raw_bytes());
                return Some(signature.and_then(|signature| key.verify(&self.signed, &signature)).is_ok());
            }
            _ => return None,
        };
        match hash {
            oid::ID_SHA_256 => Some(key.verifies::<Sha256>(scheme, self)),
            oid::ID_SHA_384 => Some(key.verifies::<Sha384>(scheme, self)),
            oid::ID_SHA_512 => Some(key.verifies::<Sha512>(scheme, self)),
            _ => None,
        }
    }
}
