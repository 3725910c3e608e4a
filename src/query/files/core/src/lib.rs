//! Parquet files behind the C interface of `internal/parquet_core.h`. Columns leave it as Arrow's C
//! data interface has them.
//!
//! The caller reads the bytes and unpacks the pages. What the file says of itself is checked before
//! the library believes it, and a panic over the rest becomes an error.

mod bounds;
mod columns;
mod delta;
mod error;
mod ffi;
mod input;
mod pages;
mod thrift;

use std::collections::VecDeque;

use arrow_array::RecordBatch;
use parquet::arrow::arrow_reader::{ParquetRecordBatchReader, RowGroups};
use parquet::basic::{Compression, Type};
use parquet::column::page::PageIterator;
use parquet::file::metadata::{ParquetMetaData, ParquetMetaDataReader, RowGroupMetaData};

use columns::Columns;
use error::{damaged, unsupported, Result};
use input::{check_codec, Input};
use pages::{Column, OneGroup, Pages};

/// Length of the footer, and a magic number.
const TAIL_BYTES: u64 = 8;

/// Room that the library reserves for values of a fixed length, whether they are there or NULL.
const FIXED_BYTES_MAX: usize = 256 << 20;

pub struct File {
    input: Input,
    metadata: ParquetMetaData,
    columns: Columns,
}

impl File {
    pub fn open(input: Input) -> Result<File> {
        if input.size() < TAIL_BYTES + 4 {
            return Err(damaged("it is too short"));
        }
        let tail = input.read(input.size() - TAIL_BYTES, TAIL_BYTES as usize)?;
        match &tail[4..] {
            b"PAR1" => {}
            b"PARE" => return Err(unsupported("it is encrypted".to_string())),
            _ => return Err(damaged("it does not end as Parquet files do")),
        }
        let length = u32::from_le_bytes([tail[0], tail[1], tail[2], tail[3]]);
        if u64::from(length) > input.size() - TAIL_BYTES {
            return Err(damaged("its footer is longer than the file"));
        }
        let begin = input.size() - TAIL_BYTES - u64::from(length);
        let footer = input.read(begin, length as usize)?;
        thrift::check_footer(&footer)?;
        let metadata = ParquetMetaDataReader::decode_metadata(&footer)?;
        let columns = Columns::new(metadata.file_metadata().schema_descr())?;
        if metadata
            .row_groups()
            .iter()
            .any(|group| group.num_rows() < 0)
        {
            return Err(damaged("it has a negative number of rows"));
        }
        Ok(File {
            input,
            metadata,
            columns,
        })
    }

    pub fn row_counts(&self) -> Vec<u64> {
        let groups = self.metadata.row_groups().iter();
        groups.map(|group| group.num_rows() as u64).collect()
    }

    pub fn columns(&self) -> &Columns {
        &self.columns
    }

    /// Whether the writer is parquet-mr before 1.2.9: it has left the headers of dictionaries out of
    /// the sizes of columns.
    fn has_short_sizes(&self) -> bool {
        let writer = self.metadata.file_metadata().created_by().unwrap_or("");
        let Some(version) = writer.strip_prefix("parquet-mr version ") else {
            return false;
        };
        let parts = version.split(|c: char| !c.is_ascii_digit()).take(3);
        let numbers: Vec<u32> = parts.map(|part| part.parse().unwrap_or(0)).collect();
        numbers < vec![1, 2, 9]
    }

    /// What the file's writer has noted under a key.
    pub fn note(&self, key: &str) -> Option<&str> {
        let notes = self.metadata.file_metadata().key_value_metadata()?;
        notes.iter().find(|note| note.key == key)?.value.as_deref()
    }

    /// The least and the greatest value of a column in each row group, as far as they are known.
    pub fn bounds(&self, column: usize) -> Result<Option<RecordBatch>> {
        bounds::read(&self.metadata, &self.columns, column)
    }

    /// The rows of one row group, of the columns with these numbers, in the order of the file.
    pub fn read(
        &self,
        group: usize,
        columns: &[u32],
        batch_rows: usize,
    ) -> Result<ParquetRecordBatchReader> {
        let levels = self.columns.levels(columns)?;
        let Some(levels) = levels.filter(|_| group < self.metadata.num_row_groups()) else {
            return Err(damaged("it has changed while it was read"));
        };
        let rows_max = FIXED_BYTES_MAX / self.fixed_row_bytes(group, columns)?.max(1);
        let group = Group { file: self, group };
        Ok(ParquetRecordBatchReader::try_new_with_row_groups(
            &levels,
            &group,
            batch_rows.min(rows_max).max(1),
            None,
        )?)
    }

    /// What the values of fixed length take in each row.
    fn fixed_row_bytes(&self, group: usize, columns: &[u32]) -> Result<usize> {
        const SHORT: usize = 64 << 10;
        let descriptor = self.columns.descriptor();
        let mut row_bytes = 0;
        for (leaf, column) in descriptor.columns().iter().enumerate() {
            let root = descriptor.get_column_root_idx(leaf) as u32;
            if column.physical_type() != Type::FIXED_LEN_BYTE_ARRAY || !columns.contains(&root) {
                continue;
            }
            let length = column.type_length().max(0) as usize;
            let chunk = self.metadata.row_group(group).columns().get(leaf);
            let chunk_bytes = chunk.map_or(0, |chunk| chunk.uncompressed_size());
            if length > SHORT && length as i64 > chunk_bytes {
                return Err(damaged("a column has fewer bytes than one of its values"));
            }
            row_bytes += length;
        }
        Ok(row_bytes)
    }
}

struct Group<'a> {
    file: &'a File,
    group: usize,
}

impl Group<'_> {
    fn pages(&self, leaf: usize) -> Result<Pages> {
        let row_group = self.file.metadata.row_group(self.group);
        let Some(chunk) = row_group.columns().get(leaf) else {
            return Err(damaged("a row group lacks a column"));
        };
        let descriptor = chunk.column_descr();
        let column = Column {
            value_bytes_min: match descriptor.physical_type() {
                Type::BOOLEAN => 0,
                Type::INT32 | Type::FLOAT | Type::BYTE_ARRAY => 4,
                Type::INT64 | Type::DOUBLE => 8,
                Type::INT96 => 12,
                Type::FIXED_LEN_BYTE_ARRAY => descriptor.type_length().max(0) as usize,
            },
            has_repetitions: descriptor.max_rep_level() > 0,
            has_definitions: descriptor.max_def_level() > 0,
        };
        let codec = match chunk.compression() {
            Compression::UNCOMPRESSED => 0,
            Compression::SNAPPY => 1,
            Compression::GZIP(_) => 2,
            Compression::LZO => 3,
            Compression::BROTLI(_) => 4,
            Compression::LZ4 => 5,
            Compression::ZSTD(_) => 6,
            Compression::LZ4_RAW => 7,
        };
        check_codec(codec)?;
        if chunk.num_values() == 0 {
            return Pages::new(self.file.input, codec, column, 0, 0);
        }
        // Some writers say 0 where there is no page: that is the place of the magic number.
        let places = [
            chunk.dictionary_page_offset(),
            Some(chunk.data_page_offset()),
        ];
        let begin = places
            .into_iter()
            .flatten()
            .filter(|&place| place > 0)
            .min();
        let begin = begin.unwrap_or(-1);
        match (u64::try_from(begin), u64::try_from(chunk.compressed_size())) {
            (Ok(begin), Ok(size)) => {
                let pages = Pages::new(self.file.input, codec, column, begin, size)?;
                Ok(if self.file.has_short_sizes() {
                    pages.until_values(chunk.num_values() as u64)
                } else {
                    pages
                })
            }
            _ => Err(damaged("a column lies outside the file")),
        }
    }
}

impl RowGroups for Group<'_> {
    fn num_rows(&self) -> usize {
        self.file.metadata.row_group(self.group).num_rows() as usize
    }

    fn column_chunks(&self, leaf: usize) -> parquet::errors::Result<Box<dyn PageIterator>> {
        Ok(Box::new(OneGroup(VecDeque::from([self.pages(leaf)?]))))
    }

    fn row_groups(&self) -> Box<dyn Iterator<Item = &RowGroupMetaData> + '_> {
        Box::new(std::iter::once(self.file.metadata.row_group(self.group)))
    }

    fn metadata(&self) -> &ParquetMetaData {
        &self.file.metadata
    }
}
