use std::process::Command;

fn expect_exit_code(code: i32, arguments: &str) {
    let output = Command::new(env!("CARGO_BIN_EXE_protocol_name"))
        .args(arguments.split(' '))
        .output()
        .expect("the program runs");
    let text = [output.stdout, output.stderr].concat();
    let text = String::from_utf8_lossy(&text);
    assert_eq!(output.status.code(), Some(code), "{text}");
}

#[test]
fn survives() {
    expect_exit_code(0, "hunt --runs 300 --seed 1");
}

/// A hunt that finds nothing is only convincing if it can also find a known bug.
#[test]
fn finds_the_defect() {
    expect_exit_code(1, "hunt --runs 300 --seed 1 --defect planted-defect");
}

/// `cargo run -- save` writes findings to this folder.
#[test]
fn saved_findings() {
    if std::path::Path::new("scenarios").exists() {
        expect_exit_code(0, "run scenarios");
    }
}
