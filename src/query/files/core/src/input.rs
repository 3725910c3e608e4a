//! The file, which the caller reads and unpacks.

use std::os::raw::c_void;

use bytes::Bytes;

use crate::error::{damaged, unsupported, Result};

#[repr(C)]
#[derive(Clone, Copy)]
pub struct Input {
    file: *const c_void,
    size: u64,
    read: extern "C" fn(*const c_void, u64, usize, *mut u8) -> bool,
    unpack: extern "C" fn(i32, *const u8, usize, *mut u8, usize) -> bool,
    checksum: extern "C" fn(*const u8, usize) -> u32,
}

// The caller says that any thread may call the functions.
unsafe impl Send for Input {}
unsafe impl Sync for Input {}

/// Room for so many bytes, or an error where there is none.
fn room(size: usize) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    match bytes.try_reserve_exact(size) {
        Ok(()) => Ok(bytes),
        Err(_) => Err(damaged("it asks for more memory than there is")),
    }
}

impl Input {
    pub fn size(&self) -> u64 {
        self.size
    }

    pub fn read(&self, offset: u64, size: usize) -> Result<Bytes> {
        if offset > self.size || size as u64 > self.size - offset {
            return Err(damaged("it ends too early"));
        }
        let mut bytes = room(size)?;
        if !(self.read)(self.file, offset, size, bytes.as_mut_ptr()) {
            return Err(damaged("it cannot be read"));
        }
        // The caller has written them all.
        unsafe { bytes.set_len(size) };
        Ok(bytes.into())
    }

    pub fn checksum(&self, bytes: &[u8]) -> u32 {
        (self.checksum)(bytes.as_ptr(), bytes.len())
    }

    /// `prefix` comes first, as it is. `size`: of both together.
    pub fn unpack(&self, codec: i32, prefix: &[u8], packed: &[u8], size: usize) -> Result<Bytes> {
        let mut bytes = room(size)?;
        bytes.extend_from_slice(prefix);
        let rest = size - prefix.len();
        if rest > 0 {
            let to = bytes.spare_capacity_mut().as_mut_ptr().cast();
            if !(self.unpack)(codec, packed.as_ptr(), packed.len(), to, rest) {
                return Err(damaged("a page cannot be unpacked"));
            }
            // The caller has written them all.
            unsafe { bytes.set_len(size) };
        }
        Ok(bytes.into())
    }
}

/// Codecs by Parquet's numbers that the caller can unpack.
pub fn check_codec(codec: i32) -> Result<()> {
    const NAMES: [&str; 8] = [
        "", "SNAPPY", "GZIP", "LZO", "BROTLI", "LZ4", "ZSTD", "LZ4_RAW",
    ];
    match codec {
        0 | 1 | 2 | 4 | 5 | 6 | 7 => Ok(()),
        _ => Err(unsupported(format!(
            "it is packed by {}",
            NAMES.get(codec as usize).unwrap_or(&"an unknown method")
        ))),
    }
}
