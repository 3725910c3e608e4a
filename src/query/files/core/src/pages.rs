//! The pages of one column in one row group.
//!
//! The library has a reader of its own, which believes what a page says of itself. Here each number
//! is compared with the bytes that are there before memory is reserved for it.

use std::collections::VecDeque;

use bytes::Bytes;
use parquet::basic::Encoding;
use parquet::column::page::{Page, PageIterator, PageMetadata, PageReader};

use crate::delta;
use crate::error::{damaged, unsupported, Result};
use crate::input::Input;
use crate::thrift::{Kind, Thrift};

type Parquet<T> = parquet::errors::Result<T>;

/// Read together, so that many small pages cost few calls.
const READ_BYTES: usize = 1 << 20;
const HEADER_BYTES: usize = 16 << 10;

/// No value of SQL is longer, and few writers make pages of more than a megabyte.
const PAGE_BYTES_MAX: usize = 1 << 30;

/// Values of lists in a page. A single row may have them all, and a few bytes say that there are
/// many.
const LIST_VALUES_MAX: usize = 1 << 26;

/// What the schema says of a column.
#[derive(Clone, Copy)]
pub struct Column {
    /// Bytes that a plain value takes at least; 0: less than one.
    pub value_bytes_min: usize,
    pub has_repetitions: bool,
    pub has_definitions: bool,
}

#[derive(Default)]
struct Header {
    kind: i64,
    size: usize,
    packed_size: usize,
    checksum: Option<u32>,
    value_count: u32,
    encoding: i64,
    level_encodings: [i64; 2],
    // Of the second version.
    null_count: u32,
    row_count: u32,
    level_bytes: [u32; 2],
    is_packed: bool,
}

const DATA: i64 = 0;
const INDEX: i64 = 1;
const DICTIONARY: i64 = 2;
const DATA_V2: i64 = 3;

fn small(value: i64) -> Result<u32> {
    match i32::try_from(value) {
        Ok(value) if value >= 0 => Ok(value as u32),
        _ => Err(damaged("a page has a number that is out of range")),
    }
}

impl Header {
    /// The header at the beginning of the bytes, and its length.
    fn parse(bytes: &[u8]) -> Result<(Header, usize)> {
        let mut thrift = Thrift::new(bytes);
        let mut header = Header {
            kind: -1,
            is_packed: true,
            ..Header::default()
        };
        let mut id = 0;
        while let Some(kind) = thrift.field(&mut id)? {
            match (id, kind) {
                (1, Kind::Int) => header.kind = thrift.int()?,
                (2, Kind::Int) => header.size = small(thrift.int()?)? as usize,
                (3, Kind::Int) => header.packed_size = small(thrift.int()?)? as usize,
                // 32 bits, signed or not.
                (4, Kind::Int) => header.checksum = Some(thrift.int()? as u32),
                (5, Kind::Struct) | (7, Kind::Struct) => header.parse_data(&mut thrift, false)?,
                (8, Kind::Struct) => header.parse_data(&mut thrift, true)?,
                _ => thrift.skip(kind)?,
            }
        }
        Ok((header, thrift.position()))
    }

    fn parse_data(&mut self, thrift: &mut Thrift, is_v2: bool) -> Result<()> {
        let mut id = 0;
        while let Some(kind) = thrift.field(&mut id)? {
            match (id, kind, is_v2) {
                (1, Kind::Int, _) => self.value_count = small(thrift.int()?)?,
                (2, Kind::Int, false) => self.encoding = thrift.int()?,
                (3, Kind::Int, false) => self.level_encodings[0] = thrift.int()?,
                (4, Kind::Int, false) => self.level_encodings[1] = thrift.int()?,
                (2, Kind::Int, true) => self.null_count = small(thrift.int()?)?,
                (3, Kind::Int, true) => self.row_count = small(thrift.int()?)?,
                (4, Kind::Int, true) => self.encoding = thrift.int()?,
                (5, Kind::Int, true) => self.level_bytes[0] = small(thrift.int()?)?,
                (6, Kind::Int, true) => self.level_bytes[1] = small(thrift.int()?)?,
                (7, Kind::False, true) => self.is_packed = false,
                _ => thrift.skip(kind)?,
            }
        }
        Ok(())
    }

    fn levels_size(&self) -> usize {
        self.level_bytes[0] as usize + self.level_bytes[1] as usize
    }

    fn is_data(&self) -> bool {
        self.kind == DATA || self.kind == DATA_V2
    }
}

fn encoding_of(code: i64) -> Result<Encoding> {
    #[allow(deprecated)]
    Ok(match code {
        0 => Encoding::PLAIN,
        2 => Encoding::PLAIN_DICTIONARY,
        3 => Encoding::RLE,
        4 => Encoding::BIT_PACKED,
        5 => Encoding::DELTA_BINARY_PACKED,
        6 => Encoding::DELTA_LENGTH_BYTE_ARRAY,
        7 => Encoding::DELTA_BYTE_ARRAY,
        8 => Encoding::RLE_DICTIONARY,
        9 => Encoding::BYTE_STREAM_SPLIT,
        _ => return Err(unsupported(format!("a page has the encoding {code}"))),
    })
}

pub struct Pages {
    input: Input,
    codec: i32,
    column: Column,
    offset: u64,
    end: u64,
    /// What has been read ahead, from `ahead_offset` on.
    ahead: Bytes,
    ahead_offset: u64,
    /// The header of the next page, when it has been looked at.
    header: Option<Header>,
    /// Where the end is not known for sure: how many values are still to come.
    values_left: Option<u64>,
}

impl Pages {
    pub fn new(input: Input, codec: i32, column: Column, offset: u64, size: u64) -> Result<Pages> {
        if offset > input.size() || size > input.size() - offset {
            return Err(damaged("a column lies outside the file"));
        }
        Ok(Pages {
            input,
            codec,
            column,
            offset,
            end: offset + size,
            ahead: Bytes::new(),
            ahead_offset: offset,
            header: None,
            values_left: None,
        })
    }

    /// For writers that have left a page's header out of the column's size: the end is where so many
    /// values have been.
    pub fn until_values(mut self, value_count: u64) -> Pages {
        const HEADER_BYTES_MAX: u64 = 100;
        self.end = (self.end + HEADER_BYTES_MAX).min(self.input.size());
        self.values_left = Some(value_count);
        self
    }

    /// The next bytes, without going on.
    fn peek(&mut self, size: usize) -> Result<Bytes> {
        let left = self.end - self.offset;
        if size as u64 > left {
            return Err(damaged("a page is longer than its column"));
        }
        let from = (self.offset - self.ahead_offset) as usize;
        if from > self.ahead.len() || size > self.ahead.len() - from {
            let read_size = size.max(READ_BYTES).min(left as usize);
            self.ahead = self.input.read(self.offset, read_size)?;
            self.ahead_offset = self.offset;
            return Ok(self.ahead.slice(..size));
        }
        Ok(self.ahead.slice(from..from + size))
    }

    /// Makes `header` that of the next page. False: there is none.
    fn find_header(&mut self) -> Result<bool> {
        while self.header.is_none() {
            let left = (self.end - self.offset) as usize;
            if left == 0 || self.values_left == Some(0) {
                return Ok(false);
            }
            // Statistics in it may have long values.
            let mut size = HEADER_BYTES.min(left);
            let (header, length) = loop {
                match Header::parse(&self.peek(size)?) {
                    Ok(found) => break found,
                    Err(error) if size == left => return Err(error),
                    Err(_) => size = size.saturating_mul(16).min(left),
                }
            };
            self.offset += length as u64;
            if header.kind == INDEX {
                self.peek(header.packed_size)?;
                self.offset += header.packed_size as u64;
                continue;
            }
            self.header = Some(header);
        }
        Ok(true)
    }

    fn take_header(&mut self) -> Header {
        let header = self.header.take().unwrap_or_default();
        if let (Some(left), true) = (&mut self.values_left, header.is_data()) {
            *left = left.saturating_sub(u64::from(header.value_count));
        }
        header
    }

    fn next_page(&mut self) -> Result<Option<Page>> {
        if !self.find_header()? {
            return Ok(None);
        }
        let header = self.take_header();
        let packed = self.peek(header.packed_size)?;
        self.offset += header.packed_size as u64;
        if header
            .checksum
            .is_some_and(|sum| sum != self.input.checksum(&packed))
        {
            return Err(damaged("a page is not what its checksum says"));
        }
        if header.size > PAGE_BYTES_MAX {
            return Err(unsupported("a page has more than 1 GiB".to_string()));
        }
        let prefix = header.levels_size();
        if prefix > packed.len() || prefix > header.size {
            return Err(damaged("a page has levels that are longer than itself"));
        }
        let buf = if self.codec == 0 || !header.is_packed {
            packed
        } else {
            let (levels, values) = packed.split_at(prefix);
            self.input.unpack(self.codec, levels, values, header.size)?
        };
        let encoding = encoding_of(header.encoding)?;
        self.check_counts(&header, encoding, &buf)?;
        Ok(Some(match header.kind {
            DICTIONARY => Page::DictionaryPage {
                buf,
                num_values: header.value_count,
                encoding,
                is_sorted: false,
            },
            DATA => Page::DataPage {
                buf,
                num_values: header.value_count,
                encoding,
                def_level_encoding: encoding_of(header.level_encodings[0])?,
                rep_level_encoding: encoding_of(header.level_encodings[1])?,
                statistics: None,
            },
            DATA_V2 => Page::DataPageV2 {
                buf,
                num_values: header.value_count,
                encoding,
                num_nulls: header.null_count,
                num_rows: header.row_count,
                // Repetitions lie before definitions, and their length stands behind.
                def_levels_byte_len: header.level_bytes[0],
                rep_levels_byte_len: header.level_bytes[1],
                is_compressed: header.is_packed,
                statistics: None,
            },
            _ => return Err(damaged("a page is of no known kind")),
        }))
    }

    /// The decoders reserve memory by these numbers.
    fn check_counts(&self, header: &Header, encoding: Encoding, buf: &Bytes) -> Result<()> {
        let count = header.value_count as usize;
        if header.kind == DICTIONARY {
            return match count.checked_mul(self.column.value_bytes_min.max(1)) {
                Some(size) if size <= buf.len() => Ok(()),
                _ => Err(damaged("a dictionary has fewer values than it says")),
            };
        }
        if self.column.has_repetitions && count > LIST_VALUES_MAX {
            return Err(unsupported(
                "a page has too many values in lists".to_string(),
            ));
        }
        let is_delta = matches!(
            encoding,
            Encoding::DELTA_BINARY_PACKED
                | Encoding::DELTA_LENGTH_BYTE_ARRAY
                | Encoding::DELTA_BYTE_ARRAY
        );
        if !is_delta {
            return Ok(());
        }
        let levels = if header.kind == DATA_V2 {
            header.levels_size()
        } else {
            self.levels_end(buf)?
        };
        let values = buf.get(levels..).unwrap_or_default();
        if values.is_empty() {
            return Ok(()); // All are NULL.
        }
        let end = delta::check(values, count)?;
        if encoding == Encoding::DELTA_BYTE_ARRAY {
            delta::check(values.get(end..).unwrap_or_default(), count)?;
        }
        Ok(())
    }

    /// Where the values begin in a page of the first version: each kind of levels has its length
    /// before it.
    fn levels_end(&self, buf: &Bytes) -> Result<usize> {
        let mut at = 0_usize;
        for has_levels in [self.column.has_repetitions, self.column.has_definitions] {
            if has_levels {
                let length = buf
                    .get(at..at + 4)
                    .and_then(|bytes| bytes.try_into().ok())
                    .map(u32::from_le_bytes)
                    .ok_or_else(|| damaged("a page ends in its levels"))?;
                at += 4 + length as usize;
            }
        }
        Ok(at)
    }
}

impl Iterator for Pages {
    type Item = Parquet<Page>;

    fn next(&mut self) -> Option<Self::Item> {
        self.get_next_page().transpose()
    }
}

impl PageReader for Pages {
    fn get_next_page(&mut self) -> Parquet<Option<Page>> {
        Ok(self.next_page()?)
    }

    fn peek_next_page(&mut self) -> Parquet<Option<PageMetadata>> {
        self.find_header()?;
        Ok(self.header.as_ref().map(|header| PageMetadata {
            num_rows: (header.kind == DATA_V2).then_some(header.row_count as usize),
            num_levels: header.is_data().then_some(header.value_count as usize),
            is_dict: header.kind == DICTIONARY,
        }))
    }

    fn skip_next_page(&mut self) -> Parquet<()> {
        if self.find_header()? {
            let header = self.take_header();
            self.peek(header.packed_size)?;
            self.offset += header.packed_size as u64;
        }
        Ok(())
    }
}

/// The library asks for the pages of one row group after the other: here there is one.
pub struct OneGroup(pub VecDeque<Pages>);

impl Iterator for OneGroup {
    type Item = Parquet<Box<dyn PageReader>>;

    fn next(&mut self) -> Option<Self::Item> {
        let pages: Box<dyn PageReader> = Box::new(self.0.pop_front()?);
        Some(Ok(pages))
    }
}

impl PageIterator for OneGroup {}
