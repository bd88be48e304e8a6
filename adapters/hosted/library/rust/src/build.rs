//! For the `build.rs` of a project: compiles Stampede's C++ for its declarations, and links it.
//! That happens again only when `build.rs` changes.

use std::path::{Path, PathBuf};
use std::process::{self, Command};
use std::{env, fs};

/// The template's `build.rs` says how to choose each value.
pub struct Config {
    pub messages: &'static [&'static str],
    pub tick_ms: u32,
    pub timeout_ms: u32,
    pub ordered: bool,
    pub lasting_faults: bool,
    pub progress: &'static str,
    pub keeps_term: bool,
    pub guarantees: &'static [&'static str],
    pub defects: &'static [&'static str],
}

/// Stampede tells Rust's thread-local variables from its own by these two, so they are linked
/// between them (`stampede/hosted/library/redirects.h`).
const MARKERS: &str = "extern \"C\" {
__thread char stampede_end_of_rust_data = 1;
__thread char stampede_end_of_rust_zeros;
}\n";

/// The optional declarations: see `docs/libraries.md`.
#[derive(Default)]
pub struct Extras {
    /// Such as `"batch=false|true"` or `"window=256|1|2"`. The first value is the default.
    pub options: &'static [&'static str],
    /// Such as `"compact"`, or `"add-node NODE"` for one that has a target.
    pub actions: &'static [&'static str],
}

/// A [`Config`] with the guarantees that are not checked.
pub struct WithWaivers<'a>(&'a Config, &'static [&'static str]);

impl WithWaivers<'_> {
    pub fn compile(&self) {
        self.compile_with(Extras::default())
    }

    pub fn compile_with(&self, extras: Extras) {
        if let Err(error) = self.0.try_compile(&extras, self.1) {
            eprintln!("stampede: {error}");
            process::exit(1);
        }
    }
}

impl Config {
    /// Turns off the checks of guarantees that the library does not give: see `docs/guarantees.md`.
    pub fn waives(&self, guarantees: &'static [&'static str]) -> WithWaivers<'_> {
        WithWaivers(self, guarantees)
    }

    pub fn compile(&self) {
        self.waives(&[]).compile()
    }

    pub fn compile_with(&self, extras: Extras) {
        self.waives(&[]).compile_with(extras)
    }

    fn try_compile(&self, extras: &Extras, waives: &[&str]) -> Result<(), String> {
        println!("cargo:rerun-if-changed=build.rs");
        println!("cargo:rerun-if-env-changed=CXX");
        println!("cargo:rerun-if-env-changed=PKG_CONFIG_PATH");
        let (target, host) = (variable("TARGET")?, variable("HOST")?);
        if target != host {
            return Err(format!("it was installed for {host}, not for {target}"));
        }
        let out = PathBuf::from(variable("OUT_DIR")?);
        write(&out.join("messages.rs"), &self.messages_enum()?)?;

        let library_folder = pkg_config("--variable=libdir")?.concat();
        println!("cargo:rerun-if-changed={library_folder}/libstampede_hosted_library.a");
        let compiler = env::var("CXX").unwrap_or_else(|_| "c++".into());
        let mut compiler = compiler.split_whitespace();
        let program = compiler.next().unwrap_or("c++");
        let main = self.main_source(extras, waives)?;
        for (name, text) in [("markers", MARKERS), ("main", &main)] {
            let (source, object) = (
                out.join(format!("{name}.cc")),
                out.join(format!("{name}.o")),
            );
            write(&source, text)?;
            run(Command::new(program)
                .args(compiler.clone())
                .args(["-std=c++20", "-O1", "-fPIE", "-ffp-contract=off", "-c"])
                .args(pkg_config("--cflags")?)
                .arg(source)
                .arg("-o")
                .arg(&object))?;
            println!("cargo:rustc-link-arg={}", object.display());
        }
        let system = ["-lstdc++", "-lm", "-lgcc_s", "-lgcc", "-lc"].map(String::from);
        for flag in pkg_config("--libs")?.into_iter().chain(system) {
            println!("cargo:rustc-link-arg={flag}");
        }
        Ok(())
    }

    fn messages_enum(&self) -> Result<String, String> {
        let is_letter = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
        let is_name = |name: &&str| {
            name.starts_with(|first: char| first.is_ascii_alphabetic())
                && name.chars().all(is_letter)
        };
        if self.messages.is_empty() || !self.messages.iter().all(is_name) {
            return Err("`messages` needs names such as \"AppendEntries\"".into());
        }
        Ok(format!(
            "#[derive(Clone, Copy, Debug, PartialEq, Eq)]
            pub enum Message {{ {} }}
            impl From<Message> for usize {{ fn from(kind: Message) -> usize {{ kind as usize }} }}",
            self.messages.join(", ")
        ))
    }

    fn main_source(&self, extras: &Extras, waives: &[&str]) -> Result<String, String> {
        let macros = [
            ("RUST", String::new()),
            ("NAME", format!("{:?}", variable("CARGO_PKG_NAME")?)),
            ("MESSAGES", self.messages.join(", ")),
            ("TICK_MS", self.tick_ms.to_string()),
            ("TIMEOUT_MS", self.timeout_ms.to_string()),
            ("ORDERED", self.ordered.to_string()),
            ("LASTING_FAULTS", self.lasting_faults.to_string()),
            ("PROGRESS", format!("{:?}", self.progress)),
            ("KEEPS_TERM", self.keeps_term.to_string()),
            ("GUARANTEES", format!("{:?}", self.guarantees.join(", "))),
            ("WAIVES", format!("{:?}", waives.join(", "))),
            ("DEFECTS", format!("{:?}", self.defects.join(", "))),
            ("OPTIONS", format!("{:?}", extras.options.join(", "))),
            ("ACTIONS", format!("{:?}", extras.actions.join(", "))),
        ];
        let lines = macros.map(|(name, value)| format!("#define STAMPEDE_{name} {value}\n"));
        Ok(format!(
            "{}#include \"stampede/hosted/library/define_main.h\"\n\
            extern \"C\" bool stampede_has_actions() {{ return {}; }}\n",
            lines.concat(),
            !extras.actions.is_empty()
        ))
    }
}

fn variable(name: &str) -> Result<String, String> {
    env::var(name).map_err(|_| format!("{name} is not set: call this from a build.rs"))
}

fn write(path: &Path, text: &str) -> Result<(), String> {
    fs::write(path, text).map_err(|error| format!("cannot write {}: {error}", path.display()))
}

fn run(command: &mut Command) -> Result<String, String> {
    let program = command.get_program().to_string_lossy().into_owned();
    let output = command.output();
    let output = output.map_err(|error| format!("cannot run {program}: {error}. Install it"))?;
    match output.status.success() {
        true => Ok(String::from_utf8_lossy(&output.stdout).into_owned()),
        false => Err(format!(
            "{program} failed:\n{}",
            String::from_utf8_lossy(&output.stderr)
        )),
    }
}

/// The `stampede.pc` in PKG_CONFIG_PATH, or else that of a prefix whose `bin` is in PATH.
fn installed_package() -> Result<PathBuf, String> {
    let folders = |name| env::split_paths(&env::var_os(name).unwrap_or_default()).collect();
    let (mut candidates, programs): (Vec<_>, Vec<_>) =
        (folders("PKG_CONFIG_PATH"), folders("PATH"));
    let debian = format!("lib/{}-linux-gnu", env::consts::ARCH);
    for prefix in programs.iter().filter_map(|bin| bin.parent()) {
        candidates.extend(["lib", "lib64", &debian].map(|lib| prefix.join(lib).join("pkgconfig")));
    }
    let mut files = candidates.iter().map(|folder| folder.join("stampede.pc"));
    files.find(|file| file.exists()).ok_or_else(|| {
        "its libraries were not found: run `make install`, and put PREFIX/bin in PATH".into()
    })
}

fn pkg_config(question: &str) -> Result<Vec<String>, String> {
    let text = run(Command::new("pkg-config")
        .arg(question)
        .arg(installed_package()?))?;
    // A space in a path has a backslash before it.
    let text = text.replace("\\ ", "\0");
    Ok(text
        .split_whitespace()
        .map(|word| word.replace('\0', " "))
        .collect())
}
