//! A durable counter. It answers the lines `add N` and `read` with the counter's value.
//! It knows nothing of Stampede. `BUG=lost-update` in the environment plants a bug.

use std::io::{Error, ErrorKind, Result};
use std::sync::Arc;
use tokio::fs::{self, File};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Mutex;

struct Counter {
    value: Mutex<u64>,
    loses_updates: bool,
}

impl Counter {
    async fn read(&self) -> u64 {
        *self.value.lock().await
    }

    async fn add(&self, delta: u64) -> u64 {
        let (old, mut value);
        if self.loses_updates {
            // The bug: another task can change the value between these two awaits.
            old = self.read().await;
            value = self.value.lock().await;
        } else {
            value = self.value.lock().await;
            old = *value;
        }
        *value = old.saturating_add(delta);
        if let Err(error) = store(*value).await {
            // The disk may hold either value now. A restart finds out which.
            eprintln!("cannot store the counter: {error}");
            std::process::exit(1);
        }
        println!("{old} + {delta} = {value}");
        *value
    }
}

fn parse(text: &str) -> Result<u64> {
    text.parse()
        .map_err(|error| Error::new(ErrorKind::InvalidData, error))
}

async fn store(value: u64) -> Result<()> {
    fs::write("counter.new", value.to_string()).await?;
    File::open("counter.new").await?.sync_all().await?;
    fs::rename("counter.new", "counter").await?;
    File::open(".").await?.sync_all().await
}

async fn load() -> Result<u64> {
    let value = match fs::read_to_string("counter").await {
        Err(error) if error.kind() == ErrorKind::NotFound => 0,
        text => parse(&text?)?,
    };
    // The previous process may have been killed before its rename was durable.
    store(value).await?;
    Ok(value)
}

async fn serve(mut stream: TcpStream, counter: Arc<Counter>) -> Result<()> {
    let (reader, mut writer) = stream.split();
    let mut reader = BufReader::new(reader);
    loop {
        let mut line = String::new();
        reader.read_line(&mut line).await?;
        let value = match line.strip_suffix('\n') {
            Some("read") => counter.read().await,
            Some(add) if add.starts_with("add ") => counter.add(parse(&add[4..])?).await,
            _ => return Ok(()), // closed, cut off or unknown
        };
        writer.write_all(format!("{value}\n").as_bytes()).await?;
    }
}

fn main() -> Result<()> {
    tokio::runtime::Runtime::new()?.block_on(async {
        let counter = Arc::new(Counter {
            value: Mutex::new(load().await?),
            loses_updates: std::env::var("BUG").as_deref() == Ok("lost-update"),
        });
        let listener = TcpListener::bind("0.0.0.0:7000").await?;
        loop {
            match listener.accept().await {
                Ok((stream, _)) => drop(tokio::spawn(serve(stream, counter.clone()))),
                Err(error) => eprintln!("cannot accept a connection: {error}"),
            }
        }
    })
}
