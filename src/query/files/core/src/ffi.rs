//! The C interface. Every pointer that comes in is good for the length of the call, but for the
//! input's, which outlives the file.

use std::any::Any;
use std::ffi::{c_char, CStr};
use std::panic::{catch_unwind, set_hook, AssertUnwindSafe};
use std::slice;
use std::sync::Once;

use arrow_array::ffi::{FFI_ArrowArray, FFI_ArrowSchema};
use arrow_array::{Array, RecordBatch, StructArray};
use parquet::arrow::arrow_reader::ParquetRecordBatchReader;

use crate::columns::Meaning;
use crate::error::{damaged, Error, Result};
use crate::input::Input;
use crate::File;

const TEXT_BYTES: usize = 400;

/// Why a call has failed: UTF-8, and a zero behind it.
#[repr(C)]
pub struct Failure {
    text: [u8; TEXT_BYTES],
    is_unsupported: bool,
}

impl Failure {
    fn set(&mut self, error: &Error) {
        let mut end = error.text.len().min(TEXT_BYTES - 1);
        while !error.text.is_char_boundary(end) {
            end -= 1;
        }
        self.text[..end].copy_from_slice(&error.text.as_bytes()[..end]);
        self.text[end] = 0;
        self.is_unsupported = error.is_unsupported;
    }
}

fn text_of(panic: Box<dyn Any + Send>) -> String {
    match panic.downcast::<String>() {
        Ok(text) => *text,
        Err(panic) => panic
            .downcast::<&str>()
            .map_or("it cannot be decoded".to_string(), |text| text.to_string()),
    }
}

/// Runs a call. Its error, or its panic, goes to `failure`, and nothing comes back.
fn guard<T>(failure: *mut Failure, call: impl FnOnce() -> Result<T>) -> Option<T> {
    // What a panic says reaches the caller: it need not be printed too.
    static SILENCE: Once = Once::new();
    SILENCE.call_once(|| set_hook(Box::new(|_| {})));
    let result =
        catch_unwind(AssertUnwindSafe(call)).unwrap_or_else(|panic| Err(damaged(&text_of(panic))));
    match result {
        Ok(value) => Some(value),
        Err(error) => {
            unsafe { (*failure).set(&error) };
            None
        }
    }
}

fn export(batch: RecordBatch) -> FFI_ArrowArray {
    FFI_ArrowArray::new(&StructArray::from(batch).to_data())
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_parquet_open(
    input: *const Input,
    failure: *mut Failure,
) -> *mut File {
    match guard(failure, || File::open(*input)) {
        Some(file) => Box::into_raw(Box::new(file)),
        None => std::ptr::null_mut(),
    }
}

/// # Safety
/// `file` came from `helios_parquet_open` and is not used again.
#[no_mangle]
pub unsafe extern "C" fn helios_parquet_close(file: *mut File) {
    drop(Box::from_raw(file));
}

/// # Safety
/// As the module says. What `schema` held is overwritten.
#[no_mangle]
pub unsafe extern "C" fn helios_parquet_schema(
    file: *const File,
    schema: *mut FFI_ArrowSchema,
    failure: *mut Failure,
) -> bool {
    let made = guard(failure, || {
        Ok(FFI_ArrowSchema::try_from((*file).columns().schema())?)
    });
    made.map(|made| schema.write(made)).is_some()
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_parquet_meaning(file: *const File, column: u32) -> Meaning {
    (*file).columns().meaning(column as usize)
}

/// # Safety
/// As the module says. `key` ends in a zero, and there is room for `capacity` bytes.
#[no_mangle]
pub unsafe extern "C" fn helios_parquet_note(
    file: *const File,
    key: *const c_char,
    to: *mut u8,
    capacity: usize,
) -> usize {
    let key = CStr::from_ptr(key).to_str().unwrap_or_default();
    let note = (*file).note(key).unwrap_or_default().as_bytes();
    let count = note.len().min(capacity);
    if count > 0 {
        to.copy_from_nonoverlapping(note.as_ptr(), count);
    }
    note.len()
}

/// # Safety
/// As the module says. There is room for `capacity` numbers.
#[no_mangle]
pub unsafe extern "C" fn helios_parquet_row_counts(
    file: *const File,
    counts: *mut u64,
    capacity: usize,
) -> usize {
    let found = (*file).row_counts();
    for (i, &count) in found.iter().take(capacity).enumerate() {
        counts.add(i).write(count);
    }
    found.len()
}

/// # Safety
/// As the module says. What `bounds` held is overwritten.
#[no_mangle]
pub unsafe extern "C" fn helios_parquet_bounds(
    file: *const File,
    column: u32,
    bounds: *mut FFI_ArrowArray,
    failure: *mut Failure,
) -> bool {
    let made = guard(failure, || {
        (*file).bounds(column as usize).map(|b| b.map(export))
    });
    made.flatten().map(|made| bounds.write(made)).is_some()
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_parquet_read(
    file: *const File,
    group: u32,
    columns: *const u32,
    column_count: usize,
    batch_rows: usize,
    failure: *mut Failure,
) -> *mut ParquetRecordBatchReader {
    let columns = slice::from_raw_parts(columns, column_count);
    match guard(failure, || {
        (*file).read(group as usize, columns, batch_rows)
    }) {
        Some(rows) => Box::into_raw(Box::new(rows)),
        None => std::ptr::null_mut(),
    }
}

/// # Safety
/// `rows` came from `helios_parquet_read` and is not used again.
#[no_mangle]
pub unsafe extern "C" fn helios_parquet_end(rows: *mut ParquetRecordBatchReader) {
    // After a panic even this may fail.
    let _ = catch_unwind(AssertUnwindSafe(|| drop(Box::from_raw(rows))));
}

/// # Safety
/// As the module says. What `batch` held is overwritten unless there are no more rows.
#[no_mangle]
pub unsafe extern "C" fn helios_parquet_next(
    rows: *mut ParquetRecordBatchReader,
    batch: *mut FFI_ArrowArray,
    failure: *mut Failure,
) -> i32 {
    let next = guard(failure, || match (*rows).next() {
        None => Ok(None),
        Some(Ok(found)) => Ok(Some(export(found))),
        Some(Err(error)) => Err(error.into()),
    });
    match next {
        None => -1,
        Some(None) => 0,
        Some(Some(found)) => {
            batch.write(found);
            1
        }
    }
}
