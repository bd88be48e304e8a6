//! Debian 12 has Rust 1.63, which lacks `std::backtrace`.

use std::process::Command;

fn main() {
    println!("cargo:rerun-if-changed=build.rs");
    let rustc = std::env::var("RUSTC").unwrap_or_else(|_| "rustc".into());
    let version = Command::new(rustc).arg("--version").output();
    let version = String::from_utf8_lossy(&version.expect("rustc runs").stdout).into_owned();
    let minor = version.split('.').nth(1).and_then(|n| n.parse().ok());
    if minor >= Some(80) {
        println!("cargo:rustc-check-cfg=cfg(has_backtrace)");
    }
    if minor >= Some(65) {
        println!("cargo:rustc-cfg=has_backtrace");
    }
}
