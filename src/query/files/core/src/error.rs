use std::fmt;

use arrow_schema::ArrowError;
use parquet::errors::ParquetError;

/// What is wrong with a file.
#[derive(Debug)]
pub struct Error {
    pub text: String,
    /// The file may be right, but it has something that is not supported.
    pub is_unsupported: bool,
}

pub type Result<T> = std::result::Result<T, Error>;

/// `text` goes on where "the file is damaged" ends.
pub fn damaged(text: &str) -> Error {
    Error {
        text: text.to_string(),
        is_unsupported: false,
    }
}

pub fn unsupported(text: String) -> Error {
    Error {
        text,
        is_unsupported: true,
    }
}

/// Stands before what is not supported where the library hands on texts alone.
const MARK: char = '\u{1}';

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_unsupported {
            write!(f, "{MARK}")?;
        }
        f.write_str(&self.text)
    }
}

impl From<ArrowError> for Error {
    fn from(error: ArrowError) -> Error {
        let text = match error {
            ArrowError::ParquetError(text) => text,
            other => other.to_string(),
        };
        let text = text.strip_prefix("External: ").unwrap_or(&text);
        let unmarked = text.strip_prefix(MARK).or(text.strip_prefix("NYI: "));
        Error {
            text: unmarked.unwrap_or(text).to_string(),
            is_unsupported: unmarked.is_some(),
        }
    }
}

impl std::error::Error for Error {}

impl From<ParquetError> for Error {
    fn from(error: ParquetError) -> Error {
        match error {
            ParquetError::External(inner) => match inner.downcast::<Error>() {
                Ok(own) => *own,
                Err(other) => damaged(&other.to_string()),
            },
            ParquetError::NYI(text) => unsupported(text),
            other => damaged(&other.to_string()),
        }
    }
}

/// Through the library, which hands it back unchanged.
impl From<Error> for ParquetError {
    fn from(error: Error) -> ParquetError {
        ParquetError::External(Box::new(error))
    }
}
